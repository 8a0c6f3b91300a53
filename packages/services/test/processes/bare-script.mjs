/** An operator's script that never imports the services: `DIRECTORY backup FOLDER`, or `DIRECTORY reconfigure NODE...`. */
import { Cluster } from '@quorate/cluster';

const [, , directory, command, ...args] = process.argv;
const patient = { timeoutMs: 120_000 };
const cluster = await Cluster.connect({ directory, ...patient });
try {
  await (command === 'backup'
    ? cluster.backup(args[0], patient)
    : cluster.reconfigure({ members: args }, patient));
} finally {
  await cluster.stop();
}
