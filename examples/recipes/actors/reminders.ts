/** Any number of reminders for one user, on one timer. */
import { collection, defineDurableActor, type HandlerContext, taskUrl } from 'quorate/services';

type Key = [atMs: number, serial: number];
const collections = { due: collection<Key, string>() };
export const notifyUrl = taskUrl('./notify.ts', import.meta.url);

function wakeForFirst(user: HandlerContext<{ collections: typeof collections; timers: 'remind' }>): void {
  const [first] = user.collections.due.range();
  user.setTimer('remind', first === undefined ? null : first[0][0]);
}

export default defineDurableActor({
  state: { serial: 0 },
  collections,
  tasks: { notify: notifyUrl },
  methods: {
    add(user, inMs: number, text: string) {
      if (!Number.isSafeInteger(inMs) || inMs < 0) throw new Error('The delay must be a whole number.');
      const key: Key = [user.nowMs + inMs, ++user.state.serial];
      user.collections.due.set(key, text);
      wakeForFirst(user);
      return key;
    },
    cancel(user, key: Key) {
      user.collections.due.delete(key);
      wakeForFirst(user);
    },
  },
  timers: {
    remind(user) {
      let count = 0;
      for (const [key, text] of user.collections.due.range(undefined, [user.nowMs + 1])) {
        user.enqueue('notify', { to: user.id, text }, { retries: 100, attemptTimeoutMs: 60_000 });
        user.collections.due.delete(key);
        if (++count === 100) break;
      }
      wakeForFirst(user);
    },
  },
});
