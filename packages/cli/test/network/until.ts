import { setTimeout as sleep } from 'node:timers/promises';

/**
 * Waits until nothing is missing. The deadline is long, because it is only meant to end a test that is stuck.
 * @param missing returns what is still missing, or a falsy value
 */
export async function until(
  goal: string,
  missing: () => Promise<string | false | undefined> | string | false | undefined,
  intervalMs = 50,
): Promise<void> {
  const deadlineMs = performance.now() + 180_000;
  for (let reason = await missing(); reason; reason = await missing()) {
    if (performance.now() > deadlineMs) throw new Error(`waited 180 s for ${goal}: ${reason}`);
    await sleep(intervalMs);
  }
}
