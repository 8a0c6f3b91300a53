/** Tickets with an index. The release `?trimmed` has a migration that throws for a ticket whose note is null. */
import { collection, defineDurableActor } from '@quorate/services';

/** @param {URL} url */
export const definitionAt = (url) =>
  defineDurableActor({
    state: { owner: '', rank: 0, note: '' },
    indexes: { byOwner: ['owner', 'rank'] },
    collections: { log: collection() },
    migrations:
      url.search === '?trimmed' ? [(old) => ({ ...Object(old), note: Object(old).note.trim() })] : [],
    timers: { close() {} },
    methods: {
      edit({ state, collections, setTimer }, fields) {
        Object.assign(state, fields);
        collections.log.set(collections.log.size, true);
        setTimer('close', Date.UTC(2100, 0));
        return collections.log.size;
      },
    },
  });

export default definitionAt(new URL(import.meta.url));
