/** Performs the actions of the pages. Every page shows their outcomes among the events. */
import { optionInvalid } from '@quorate/core';
import type { Action } from '../page/messages.ts';
import type { Actions } from './changes.ts';
import type { Feed } from './feed.ts';
import { errorLine } from './http.ts';

/** A change is logged with the time of its end, because it may wait for a quorum, and a fault with that of its start. */
export function performer(
  changes: Actions,
  faults: Actions,
  feed: Pick<Feed, 'note'>,
): (action: Action) => Promise<string> {
  const actions = { ...changes, ...faults };
  return async ({ name, target = '', value = '' }) => {
    const perform = Object.hasOwn(actions, name) ? actions[name] : undefined;
    if (perform === undefined) throw optionInvalid('name', name, Object.keys(actions).join(', '));
    const startMs = Date.now();
    try {
      const outcome = await perform(target, value);
      feed.note('info', 'action', outcome, Object.hasOwn(faults, name) ? startMs : Date.now());
      return outcome;
    } catch (error) {
      feed.note('warn', 'action', `${name} ${target} failed: ${errorLine(error)}`);
      throw error;
    }
  };
}
