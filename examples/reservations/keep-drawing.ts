/** Gives the lottery a command at the app's start and at each of its dates. */
import { setTimeout as sleep } from 'node:timers/promises';
import { type Group, hasCode } from 'quorate';
import type lottery from './lottery.ts';

export async function keepDrawing(group: Group<typeof lottery>, signal: AbortSignal): Promise<void> {
  while (!signal.aborted) {
    try {
      const { nowMs, nextDrawMs } = await group.propose({ type: 'tick' }, { signal });
      const timeoutMs = Math.min(Math.max(nextDrawMs - nowMs, 100), 60_000);
      await group.query({ type: 'drawBefore', timeMs: nextDrawMs }, { wait: true, timeoutMs, signal });
    } catch (error) {
      if (signal.aborted || hasCode(error, 'ERR_ASK_TIMEOUT')) continue;
      console.warn('The draws may be late:', error);
      await sleep(1_000);
    }
  }
}
