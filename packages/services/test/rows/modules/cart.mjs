/** The releases of one definition. The query of the module's URL chooses one. */
import { defineDurableActor } from '@quorate/services';

const methods = {
  add: ({ state }) => ++state.items,
  remind: ({ nowMs, setTimer }, inMs) => setTimer('remind', nowMs + inMs),
};

const releases = {
  first: { state: { items: 0 } },
  priced: { state: { items: 0, price: 5 } },
  dearer: { state: { items: 0, price: 7 } },
  migrated: {
    state: { items: 0, cents: 0, reminders: 0 },
    migrations: [({ price, ...rest }) => ({ ...rest, cents: 100 * price })],
    timers: { remind: ({ state }) => void state.reminders++ },
  },
  drawn: { state: { items: 0 }, migrations: [({ items }) => ({ items, token: Math.random() })] },
  forgetful: { state: { items: 0 }, idempotencyTtlMs: 1_000 },
  versioned: { state: { items: 0 }, version: 1 },
  converting: {
    state: { items: 0 },
    previous: defineDurableActor({ methods, state: { items: 0 }, version: 1 }),
  },
};

const cartAt = (url) => defineDurableActor({ methods, ...releases[new URL(url).search.slice(1) || 'first'] });

/** Vitest drops the query. */
export { cartAt as definitionAt };
export default cartAt(import.meta.url);
