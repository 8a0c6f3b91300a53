/** Restores the backup `argv[2]` into `argv[3]`, and ends itself by SIGKILL when half of it is written. */
import { Cluster } from '@quorate/cluster';

const [folder, directory] = process.argv.slice(2);
await Cluster.restore(folder, {
  directory,
  onProgress({ bytes, totalBytes }) {
    if (bytes > totalBytes / 2) process.kill(process.pid, 'SIGKILL');
  },
});
