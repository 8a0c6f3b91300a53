/** One short turn of a load. Loads take turns, because a machine's speed changes more within seconds than they differ. */
import { setTimeout } from 'node:timers/promises';

export interface Turn {
  readonly perSecond: number;
  /** For each call, in all threads of the process. */
  readonly cpuMicroseconds: number;
}

/** Gives each instance `clients` callers of its own. @returns the calls per second of all together */
export async function measureInstances<Instance>(
  instances: readonly Instance[],
  call: (instance: Instance, place: { readonly at: number; readonly index: number }) => Promise<unknown>,
  load: { readonly clients: number; readonly durationMs: number },
): Promise<number> {
  const beganMs = performance.now();
  let calls = 0;
  const turns = instances.map((instance, at) => {
    const counted = (index: number): Promise<unknown> => {
      calls += 1;
      return call(instance, { at, index });
    };
    return measureTurn(counted, load.clients, load.durationMs);
  });
  await Promise.all(turns);
  return (1_000 * calls) / (performance.now() - beganMs);
}

export async function measureTurn(
  call: (index: number) => Promise<unknown>,
  clients: number,
  durationMs: number,
): Promise<Turn> {
  const [beganMs, cpuBefore] = [performance.now(), process.cpuUsage()];
  let [calls, isOver] = [0, false];
  const loop = async (): Promise<void> => {
    while (!isOver) await call(calls++);
  };
  const end = setTimeout(durationMs).then(() => {
    isOver = true;
  });
  await Promise.all([end, ...Array.from({ length: clients }, loop)]);
  const { user, system } = process.cpuUsage(cpuBefore);
  return {
    perSecond: (1_000 * calls) / (performance.now() - beganMs),
    cpuMicroseconds: (user + system) / calls,
  };
}
