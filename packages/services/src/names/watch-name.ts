/** The events of one path, together with those of the session. */
import type { CallOptions } from '@quorate/consensus';
import type { Lifetime } from '../client/lifetime.ts';
import type { ChangeRow, Position } from '../format/message.ts';
import type { LeaseKeeper, LeaseState } from '../lease/lease-keeper.ts';
import { prefixOf } from '../state/path.ts';
import { follow } from '../watch/follow.ts';
import { type Feed, type Subscription, subscribe } from '../watch/subscription.ts';

/**
 * An event from {@link Names.watch}. A read made after you receive an event sees the change that it reports.
 *
 * - `contents-changed`: the path was created or written.
 * - `deleted`: the path was removed.
 * - `lock-changed`: the path's lock gained or lost a holder.
 * - `child-added`, `child-removed`: the directory gained or lost the entry named `child`.
 * - `jeopardy`: the session may have ended. The next session event is `safe` or `expired`.
 * - `safe`: the session has been renewed after all.
 * - `expired`: the session has ended. This is the last event.
 */
export type NameEvent =
  | { readonly type: 'contents-changed' | 'deleted' | 'lock-changed'; readonly path: string }
  | { readonly type: 'child-added' | 'child-removed'; readonly path: string; readonly child: string }
  | { readonly type: 'jeopardy' | 'safe' | 'expired'; readonly path: string };

export function watchName(
  lifetime: Lifetime,
  session: LeaseKeeper | undefined,
  path: string,
  options: CallOptions,
): Subscription<NameEvent> {
  const { group } = lifetime;
  const followPath = async (feed: Feed<NameEvent>): Promise<void> => {
    const [after] = await group.queryFirst<Position>(['position', 'names', prefixOf(path)], feed.call);
    await follow(group, feed, {
      history: 'names',
      selector: [prefixOf(path), false],
      after,
      itemsOf: (rows) => rows.map((row) => eventOf(path, row)),
    });
  };
  if (session === undefined) return subscribe(lifetime, options, followPath);
  return subscribe(lifetime, options, (feed) => {
    let stopListening: () => void;
    const expired = new Promise<void>((resolve) => {
      const tell = (type: LeaseState): void => {
        feed.push([{ type, path }], 0);
        if (type === 'expired') resolve();
      };
      if (session.state !== 'safe') tell(session.state);
      stopListening = session.listen(tell);
    });
    return Promise.race([expired, followPath(feed)]).finally(() => stopListening());
  });
}

function eventOf(path: string, [, , , value]: ChangeRow): NameEvent {
  const [type, child] = String(value).split('/');
  return (child === undefined ? { type, path } : { type, path, child }) as NameEvent;
}
