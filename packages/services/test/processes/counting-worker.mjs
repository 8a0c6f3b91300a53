/** A process that increments one key under a lock. Only the lock and its fence keep it from overwriting the others. */
import { Cluster } from '@quorate/cluster';
import { hasCode } from '@quorate/consensus';
import { Kv, Locks } from '@quorate/services';

const options = JSON.parse(process.argv[2]);
const patient = { timeoutMs: 120_000 };
let isStopping = false;
/** Set by the message `hold`. It resolves at the message `write`. */
let gate;
let openGate;
/** How many more increments the test has asked for. Counting without end would only slow down what it waits for. */
let wanted = 0;
let wake;

const exitAsOrphan = () => process.exit(1);
process.on('disconnect', exitAsOrphan);
process.on('SIGTERM', () => {
  isStopping = true;
  wake?.();
});
process.on('message', (message) => {
  if (message === 'write') return openGate();
  if (message === 'hold')
    gate = new Promise((resolve) => {
      openGate = resolve;
    });
  else wanted = message;
  wake?.();
});

const cluster = await Cluster.start({ ...options, startTimeoutMs: patient.timeoutMs });
await cluster.ready(patient);
const kv = await Kv.open(cluster, patient);
// The others have to wait this long for each worker that is killed or paused. A shorter TTL costs many renewals.
let ttlMs = 2_000;
let locks = await Locks.open(cluster, { ...patient, ttlMs });
let failuresInARow = 0;

async function increment(lock) {
  const count = ((await kv.get('count', patient))?.value.count ?? 0) + 1;
  if (gate !== undefined) {
    process.send({ type: 'holding' });
    await gate;
    gate = undefined;
  }
  const value = { count, pid: process.pid, token: lock.token };
  await kv.put('count', value, { ...patient, lock });
  wanted -= 1;
  process.send({ type: 'counted', value, isOwner: cluster.here.length > 0 });
}

while (!isStopping) {
  if (wanted <= 0 && gate === undefined) {
    await new Promise((resolve) => {
      wake = resolve;
    });
    continue;
  }
  try {
    await locks.using('count', increment, patient);
    failuresInARow = 0;
  } catch (error) {
    if (!hasCode(error, 'ERR_LEASE_EXPIRED') && !hasCode(error, 'ERR_OUTCOME_UNKNOWN')) throw error;
    process.send({ type: 'failed', code: error.code });
    failuresInARow += 1;
  }
  // A fault costs a lease or two. More than that means that the machine is too busy to renew so short a lease.
  if (failuresInARow === 3) {
    failuresInARow = 0;
    ttlMs = Math.min(3 * ttlMs, 27_000);
    await locks.close(patient);
    locks = await Locks.open(cluster, { ...patient, ttlMs });
  }
}

await locks.close(patient);
await cluster.stop();
// The process has to end by itself now, which shows that no socket or thread is left.
process.off('disconnect', exitAsOrphan).disconnect();
