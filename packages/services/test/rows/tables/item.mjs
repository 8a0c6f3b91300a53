/** A definition whose release is described by the JSON in the query of the module's URL. */
import { defineDurableActor } from '@quorate/services';

/** @typedef {Record<string, (actor: any, ...args: any[]) => unknown>} Handlers */

/** @type {Record<string, (value: number) => number>} What a migration does to its field. */
const steps = { nothing: (value) => value, double: (value) => 2 * value, round: Math.round };

/** @type {Handlers} */
const methods = {
  set: ({ state }, fields) => void Object.assign(state, fields),
  unset: ({ state }, field) => void Reflect.deleteProperty(state, field),
  setLater: ({ nowMs, setTimer }) => setTimer('raise', nowMs),
  remove: ({ remove }) => remove(),
};

/** @type {Handlers} */
const timers = { raise: ({ state }) => void state.cents++ };

/** @type {Handlers} */
const transactions = {
  setAll(actors, fields) {
    for (const [at, actor] of actors.entries())
      if (fields[at] === null) actor.remove();
      else this['set']?.(actor, fields[at]);
  },
};

/** @param {[step: string, field: string]} migration */
function migrationOf([step, field]) {
  return (/** @type {any} */ state) => ({ ...state, [field]: steps[step]?.(state[field]) });
}

/** @param {URL | string} url */
export function definitionAt(url) {
  const query = decodeURIComponent(new URL(url).search.slice(1));
  const { state = {}, table, indexes = {}, migrations = [], isPrevious } = JSON.parse(query || '{}');
  const options = { state, indexes, methods, timers, migrations: migrations.map(migrationOf) };
  return defineDurableActor(isPrevious ? options : { ...options, table, transactions });
}

export default definitionAt(import.meta.url);
