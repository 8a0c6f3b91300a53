/** Waits on the clock of the test's platform. Node's timers and `expect.poll` do not work in a `World`. */
import { platform } from './test-platform.ts';

export const nowMs = (): number => platform.system.clock.nowMs();

export function sleep(durationMs: number): Promise<void> {
  return new Promise((resolve) => platform.system.clock.after(durationMs, resolve));
}

/** Like `AbortSignal.timeout`. */
export function timeoutSignal(delayMs: number): AbortSignal {
  const controller = new AbortController();
  void sleep(delayMs).then(() => controller.abort(new DOMException('The time is up', 'TimeoutError')));
  return controller.signal;
}

/** Resolves with the first truthy answer. @throws when there is none within `withinMs` */
export async function eventually<T>(
  what: string,
  ask: () => T | Promise<T>,
  withinMs = 15_000,
): Promise<NonNullable<T>> {
  const beganMs = nowMs();
  while (true) {
    const answer = await ask();
    if (answer) return answer as NonNullable<T>;
    const waitedMs = nowMs() - beganMs;
    if (waitedMs > withinMs) throw new Error(`not within ${withinMs} ms: ${what}`);
    // A short wait ends promptly, and a long one costs little processor time.
    await sleep(Math.min(2 + waitedMs / 20, 50));
  }
}

/** Repeats assertions until they pass. @throws their last failure after `withinMs` */
export async function untilPasses(check: () => unknown, withinMs = 15_000): Promise<void> {
  for (const deadlineMs = nowMs() + withinMs; ; await sleep(50)) {
    try {
      await check();
      return;
    } catch (cause) {
      if (nowMs() > deadlineMs) throw new Error(`not within ${withinMs} ms: ${cause}`, { cause });
    }
  }
}
