/** The message at the bottom of the page, which tells what has come of a click. */
import { byId, setText } from './dom.ts';

const shownMs = { good: 6_000, warn: 6_000, bad: 12_000 };
let hiding: number | undefined;

export function showOutcome(tone: keyof typeof shownMs, text: string): void {
  const outcome = byId('outcome');
  outcome.dataset['tone'] = tone;
  setText(outcome, text);
  clearTimeout(hiding);
  hiding = setTimeout(() => setText(outcome, ''), shownMs[tone]);
}
