/** A member whose process imports the services only when it is told to. Its argument holds the options of the start. */
import { Cluster } from '@quorate/cluster';

process.once('disconnect', () => process.exit());
const { ledger, ...options } = JSON.parse(process.argv[2]);
const cluster = await Cluster.start({ ...options, stateMachines: { ledger: new URL(ledger) } });
process.on('message', async ([order, folder]) => {
  if (order === 'import') return void (await import('@quorate/services'));
  const backup = cluster.backup(folder, { timeoutMs: options.startTimeoutMs });
  process.send(
    await backup.then(
      () => 'backed up',
      ({ code, message }) => `${code}: ${message}`,
    ),
  );
});
process.send('started');
