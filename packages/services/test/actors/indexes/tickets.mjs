/** The releases of a support desk. The query of this module's URL names one. */
import { defineDurableActor } from '@quorate/services';

/** @typedef {Record<string, (actor: any, ...args: any[]) => unknown>} Handlers */
/** @typedef {{ state: object, indexes?: object, migrations?: ((old: any, id: string) => unknown)[] }} Release */

const state = { owner: '', rank: 0, due: null, tags: [], note: '' };
const indexes = { byOwner: ['owner', 'rank'], byDue: ['due'], byTag: ['tags', 'rank'] };
/** @type {(priority: string) => Release} */
const withPriority = (priority) => ({ state: { ...state, priority }, indexes: { byPriority: ['priority'] } });
/** @type {(lead: string) => Release} */
const withLead = (lead) => ({
  state: { ...state, lead: '' },
  indexes: { byLead: ['lead'] },
  migrations: [(old) => ({ ...old, lead })],
});
/** @type {(length: number) => Release} */
const withTags = (length) => ({
  state,
  indexes,
  migrations: [(old) => ({ ...old, tags: Array.from({ length }, (_, at) => at) })],
});
/** @type {(old: any) => unknown} */
const shout = (old) => ({ ...old, owner: old.owner.toUpperCase() });

/** @type {Record<string, Release>} */
const releases = {
  plain: { state },
  indexed: { state, indexes },
  onlyByDue: { state, indexes: { byDue: indexes.byDue } },
  trimmed: { state, indexes, migrations: [(old) => ({ ...old, note: old.note.trim() })] },
  shouting: { state, indexes, migrations: [shout] },
  deleted: { state, migrations: [shout] },
  oneTag: withTags(1),
  manyTags: withTags(150_000),
  low: withPriority('low'),
  high: withPriority('high'),
  ada: withLead('ada'),
  bo: withLead('bo'),
  fatal: {
    ...withLead(''),
    migrations: [
      (old, id) => (id === 't99' ? process.kill(process.pid, 'SIGKILL') : { ...old, lead: 'ada' }),
    ],
  },
  random: { ...withLead(''), migrations: [(old) => ({ ...old, lead: `${Math.random()}` })] },
};

/** @type {Handlers} */
export const timers = { expire: ({ state }) => void Object.assign(state, { owner: 'nobody' }) };
/** @type {Handlers} */
export const methods = {
  set: ({ state }, fields) => void Object.assign(state, fields),
  unset: ({ state }, field) => void Reflect.deleteProperty(state, field),
  expireIn: ({ nowMs, setTimer }, ms) => setTimer('expire', nowMs + ms),
  tell: ({ send }, name, id, fields) => void send(name, id).set(fields),
  remove: ({ remove }) => remove(),
};

/** @type {(url: URL) => import('@quorate/services').DurableActorDefinition} */
export const definitionAt = (url) =>
  defineDurableActor(
    /** @type {never} */ ({ ...releases[url.search.slice(1) || 'indexed'], timers, methods }),
  );

export default definitionAt(new URL(import.meta.url));
