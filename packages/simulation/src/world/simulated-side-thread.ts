/** Runs a side task in steps on its node's simulated thread, so that the node continues between them. */
import type { Platform } from '@quorate/cluster/platform/platform';
import type { SideOrder, SideTask } from '@quorate/cluster/platform/side-task';
import type { SimulatedThread } from './simulated-thread.ts';

const instructionsPerMs = 4e6;
/** A start can outlast an election timeout, like a long computation. */
const [startMsMax, stepMsMax] = [1_000, 20];

export async function simulateAside(
  thread: SimulatedThread,
  platform: Platform,
  { module, appModule, input, file, signal, answer, take }: SideOrder,
): Promise<void> {
  const aborted = new Promise((resolve) => signal.addEventListener('abort', resolve));
  const pause = async (msMax: number): Promise<void> => {
    await thread.takeTime(msMax);
    signal.throwIfAborted();
  };
  const read = (into: Uint8Array, offset: number): number => {
    try {
      return file?.file.readNow?.(into, offset) ?? 0;
    } catch {
      return 0;
    }
  };
  const task = (await platform.loadModule(module))['default'] as SideTask;
  const appExport = appModule && (await platform.loadModule(appModule))['default'];
  await pause(startMsMax);
  for (const piece of task(structuredClone(input), { instructionsPerMs, appExport, read, ask: answer })) {
    await Promise.race([take(structuredClone(piece)), aborted]);
    await pause(stepMsMax);
  }
}
