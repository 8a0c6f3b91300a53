// @module-tag slow
/** What the actors of an earlier deploy show and store after an edit of their state. */
import { expect, test } from 'vitest';
import { DurableActors, defineDurableActor } from '../../src/index.ts';
import { patient, Site } from './pages/site.ts';

type Stats = Record<string, number>;
type State = { token: string; stats: Stats };

function userOf(stats: Stats, ...migrations: ((state: State) => unknown)[]) {
  return defineDurableActor({
    state: { token: '', stats },
    migrations,
    methods: {
      token: ({ state }) => state.token,
      look: ({ state }, name: string) => state.stats[name] ?? 0,
      add: ({ state }, name: string, amount: number) => {
        state.stats[name] = (state.stats[name] as number) + amount;
      },
      leave: ({ remove }) => remove(),
    },
  });
}

type User = ReturnType<typeof userOf>;
const first = userOf({ logins: 0 });
const open = (site: Site, user: User) => DurableActors.open(site.cluster(), 'tally', user, patient);
type Users = Awaited<ReturnType<typeof open>>;

/** Creates the actor `a` with the first code, and then deploys `next`. */
function afterDeploy(next: User, story: (users: Users, site: Site) => Promise<void>): Promise<void> {
  return Object.assign(new Site(1), { definition: first }).play(async (site) => {
    await (await open(site, first)).at('a', patient).add('logins', 1);
    site.definition = next;
    await site.stop();
    await site.start();
    await story(await open(site, next), site);
  });
}

let drawn = 0;
const withToken = userOf({ logins: 0 }, (state) => ({ ...state, token: `${++drawn}` }));
const reads: Record<string, (users: Users) => Promise<State | undefined>> = {
  get: (users) => users.get('a', patient),
  read: async (users) => (await users.read('a', {}, patient))?.state,
  async watch(users) {
    for await (const state of users.watch('a', patient)) return state;
    return undefined;
  },
  async list(users) {
    for await (const { state } of users.list('', patient)) return state;
    return undefined;
  },
};

test.each(Object.entries(reads))('%s shows the result of a varying migration that is stored', (_, read) =>
  afterDeploy(withToken, async (users) => {
    const shown = await Promise.all([read(users), read(users)]);
    const token = await users.at('a', patient).token();
    expect(token).not.toBe('');
    expect(shown).toEqual(Array(2).fill({ token, stats: { logins: 1 } }));
  }),
);

test.for<[string, (state: State) => unknown, boolean]>([
  ['is always the same', (state) => ({ ...state, token: 'fixed' }), false],
  ['two runs agree on by chance', (state) => ({ ...state, token: `${Math.random() < 2}` }), true],
])('a read stores only what may vary: a result that %s', ([, migration, isStored]) =>
  afterDeploy(userOf({ logins: 0 }, migration), async (users, site) => {
    expect((await users.get('a', patient))?.token).not.toBe('');
    const rolledBack = await (await open(site, first)).get('a', patient).catch(({ code }) => code);
    expect(rolledBack).toEqual(isStored ? 'ERR_UPGRADE_PENDING' : { token: '', stats: { logins: 1 } });
  }),
);

test('a read does not bring back an actor that is removed before its migration is stored', () => {
  let onMigration = (): unknown => undefined;
  const user = userOf({ logins: 0 }, (state) => {
    onMigration();
    return { ...state, token: `${++drawn}` };
  });
  return afterDeploy(user, async (users) => {
    onMigration = () => {
      onMigration = () => undefined;
      return users.at('a', patient).leave();
    };
    expect([await users.get('a', patient), await users.get('a', patient)]).toEqual([undefined, undefined]);
  });
});

test('a read still answers while the leader lacks the migration', () =>
  afterDeploy(first, async (users, site) => {
    expect((await (await open(site, withToken)).get('a', patient))?.token).toMatch(/^\d+$/);
    expect(await users.at('a', patient).token()).toBe('');
  }));

test('a handler fails only if it stores NaN in a new field that its actor lacks', () =>
  afterDeploy(userOf({ logins: 0, views: 0, rating: Number.NaN }), async (users) => {
    const [older, newer] = [users.at('a', patient), users.at('b', patient)];
    expect(await older.look('views')).toBe(0);
    await expect(older.add('views', 1)).rejects.toThrow(
      'NaN in state.stats.views, which the actor "a" lacks',
    );
    for (const name of ['logins', 'rating', 'own']) await older.add(name, Number.NaN);
    await newer.add('views', Number.NaN);
    expect(Object.keys((await users.get('a', patient))?.stats ?? {})).toEqual(['logins', 'rating', 'own']);
  }));
