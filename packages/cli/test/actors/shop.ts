/** An app with both kinds of durable actors, whose message 1 is stuck while message 2 waits behind it. */
import type { Cluster } from '@quorate/cluster';
import { DurableActors } from '@quorate/services';
import { expect, vi } from 'vitest';
import { type Folder, patient } from '../command.ts';

type Methods = Record<'add' | 'pay' | 'closeAt', (actor: never, ...args: unknown[]) => unknown>;

export const limits = { timeoutMs: 90_000 };
export const shop = {
  stateMachines: {
    till: new URL('./till.mjs', import.meta.url),
    tally: new URL('./tally.mjs', import.meta.url),
  },
  log: { debug() {}, info() {}, warn() {}, error() {} },
};

export async function fillShop(cluster: Cluster): Promise<DurableActors<unknown, Methods>> {
  const open = async (name: 'till' | 'tally') =>
    DurableActors.open<unknown, Methods>(
      cluster,
      name,
      (await import(shop.stateMachines[name].href)).default,
      limits,
    );
  await (await open('tally')).at('visits', limits).add();
  const tills = await open('till');
  await tills.at('ada', limits).closeAt(Date.UTC(2100, 0));
  for (const amount of [-1, 5]) await tills.at('ada', limits).pay('bob', amount);
  await vi.waitUntil(
    async () => (await cluster.prometheus()).includes('quorate_actor_messages_stuck{definition="till"} 1'),
    patient,
  );
  return tills;
}

/** The first command gets a process of its own, and the others share one. */
export function actorsCommand(folder: Folder, target: string) {
  let count = 0;
  return (words: string) =>
    folder[count++ === 0 ? 'run' : 'call'](`actors ${words} ${target} --timeout 90000`, { WITHOUT_APP: '1' });
}

export async function expectAda(run: ReturnType<typeof actorsCommand>): Promise<void> {
  const { stdout, stderr } = await run('till ada --json');
  expect(stderr).toBe('');
  expect(JSON.parse(stdout)).toMatchObject({
    state: { sum: 0 },
    collections: [{ name: 'paid', size: 2 }],
    timers: [{ name: 'close', atMs: Date.UTC(2100, 0) }],
    messages: {
      items: [
        { number: 1, toId: 'bob', handler: 'add', args: [-1], error: expect.stringContaining('negative') },
        { number: 2, args: [5], error: null },
      ],
    },
  });
  expect((await run('till ada --collection paid --reverse --limit 1')).stdout).toBe(
    '["bob",5]\t{"note":"<b>paid</b>\\u001b[2J"}\nThere are more entries: raise --limit.\n',
  );
}

export function expectUnblocked(tills: Pick<DurableActors, 'get'>): Promise<void> {
  return vi.waitFor(async () => expect(await tills.get('bob', limits)).toEqual({ sum: 5 }), patient);
}
