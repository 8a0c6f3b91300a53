/** One process of an app on a shared directory. It does what its parent asks, one request at a time. */
import { Cluster } from '@quorate/cluster';
import { systemClock } from '@quorate/core';
import { type Lock, Locks } from '@quorate/services';
import { distinctTexts } from '../../measurement/load/register-command.ts';
import type registers from '../../measurement/load/register-machine.ts';
import { answerRequests } from '../../platform/called-process.ts';
import { quietLog } from '../../platform/quiet-log.ts';
import { writeToAll } from '../groups/write-to-all.ts';

const patient = { timeoutMs: 60_000 };
const command = distinctTexts(16)(0, 0);
let cluster: Cluster<typeof registers>;
let lock: Lock;

const requests = {
  loaded: (): Promise<void> => Promise.resolve(),
  /** @returns the time until the first write was acknowledged */
  async start(directory: string, algorithm: string): Promise<number> {
    const sinceMs = systemClock.nowMs();
    const stateMachine = new URL('../../measurement/load/register-machine.js', import.meta.url);
    cluster = await Cluster.start({
      algorithm,
      stateMachine,
      storage: { directory, shared: true },
      log: quietLog,
    });
    await cluster.propose(command, patient);
    return systemClock.nowMs() - sinceMs;
  },
  async write(): Promise<void> {
    await cluster.propose(command, patient);
  },
  async writesPerSecond(clients: number, durationMs: number): Promise<number> {
    return (await writeToAll(cluster, { groups: 1, clients, durationMs })).writesPerSecond;
  },
  async acquire(name: string): Promise<void> {
    lock = await (await Locks.open(cluster)).acquire(name, patient);
  },
  /** Whether both this process and the cluster still consider the lock held. */
  async isHeld(): Promise<boolean> {
    const other = await (await Locks.open(cluster)).tryAcquire(lock.name, patient);
    return other === undefined && !lock.signal.aborted;
  },
};

export type Requests = typeof requests;

answerRequests(requests);
