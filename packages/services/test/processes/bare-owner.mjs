/** A process that shares a directory and never imports the services, so its guests have to supply all their modules. */
import { Cluster } from '@quorate/cluster';

process.on('disconnect', () => process.exit(1));
const storage = { directory: process.argv[2], shared: true };
const cluster = await Cluster.start({ nodes: 3, storage, startTimeoutMs: 120_000 });
process.on('SIGTERM', () => cluster.stop().then(() => process.exit(0)));
process.send('started');
