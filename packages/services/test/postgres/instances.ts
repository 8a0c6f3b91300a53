/** Instances of an app on a real PostgreSQL, in this process. */
import { Cluster, type ClusterOptions, type PostgresStorage } from '@quorate/cluster';
import { Locks } from '@quorate/services';
import { expect, onTestFinished } from 'vitest';
import { eventually, patient } from '../../../storage/test/stores/postgres/real-postgres.ts';

export const stateMachine = new URL('./mortal-ledger.mjs', import.meta.url);

export type Instance = Cluster & { readonly warnings: readonly string[] };

/** With the ledger, which counts how often it has applied each id. It is stopped after the test. */
export async function startInstance(
  postgres: PostgresStorage['postgres'],
  options: Partial<ClusterOptions> = {},
): Promise<Instance> {
  const warnings: string[] = [];
  const note = (_: unknown, message: string): void => void warnings.push(message);
  const log = { debug: () => undefined, info: () => undefined, warn: note, error: note };
  const cluster = await Cluster.start({
    storage: { postgres },
    stateMachine,
    log,
    startTimeoutMs: patient.timeoutMs,
    ...options,
  });
  onTestFinished(() => cluster.stop());
  return Object.assign(cluster, { warnings });
}

export async function newToken(cluster: Cluster): Promise<number> {
  const locks = await Locks.open(cluster, patient);
  const lock = await locks.acquire('printer', patient);
  await lock.release(patient);
  return lock.token;
}

export function expectStopped(cluster: Cluster): Promise<void> {
  return eventually(() =>
    expect(cluster.propose('too late', { timeoutMs: 500 })).rejects.toMatchObject({
      code: 'ERR_STATE_DIVERGED',
      message: expect.stringContaining('Start this process again'),
    }),
  );
}
