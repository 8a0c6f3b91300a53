/** What an idempotency key promises about rejections, wherever the actors are kept. */
import type { GroupSource } from '@quorate/cluster';
import { DurableActors } from '@quorate/services';
import { expect } from 'vitest';
import debts from '../actors/debts.mjs';
import { patient } from './test-cluster.ts';

export const debtsModule = new URL('../actors/debts.mjs', import.meta.url);
export const openDebts = (cluster: GroupSource) => DurableActors.open(cluster, 'debts', debts, patient);
export const keeping = (idempotencyKey: string) => ({ ...patient, idempotencyKey });

/** All that a caller can see of an error, except its stack. */
export function errorOf(call: Promise<unknown>): Promise<unknown> {
  return call.then(
    (result) => expect.unreachable(`the call has returned ${result}`),
    (error) => ({ ...error, type: error.constructor, message: error.message }),
  );
}

export const overpaid = (excess: bigint) => ({
  code: 'ERR_COMMAND_FAILED',
  message: 'That is too much: é😀',
  details: { code: 'OVERPAID', details: { excess, at: new Date(5), run: expect.any(Number) } },
});

export async function expectKeptRejections(one: GroupSource, other: GroupSource): Promise<void> {
  await using here = await openDebts(one);
  await using there = await openDebts(other);
  const either = (at: number) => (at % 2 === 0 ? here : there);
  const ids = async () => {
    const listed = [];
    for await (const { id } of there.list('', patient)) listed.push(id);
    return listed;
  };

  const attempts = await Promise.all(
    Array.from({ length: 8 }, (_, at) => errorOf(either(at).at('ada', keeping('absent')).pay(5))),
  );
  const [first] = attempts;
  expect(first).toMatchObject(overpaid(5n));
  expect(attempts).toEqual(Array(8).fill(first));
  expect([await there.get('ada', patient), await there.read('ada', {}, patient), await ids()]).toEqual([
    undefined,
    undefined,
    [],
  ]);
  const unkept = await errorOf(here.at('ada', patient).pay(5));
  expect(first, 'the same error as without a key').toEqual({
    ...Object(unkept),
    details: Object(first).details,
  });
  const invalid = await errorOf(here.at('ada', keeping('invalid')).validate());
  expect(invalid).toMatchObject({ details: { code: 'INVALID_INPUT' } });
  await expect(here.at('ada', keeping('bug')).fail()).rejects.toThrow('a bug');

  await here.at('ada', patient).charge(10);
  await using watch = there.watch('ada', patient);
  const states = watch[Symbol.asyncIterator]();
  expect((await states.next()).value).toEqual({ owed: 10 });
  const next = states.next();
  const present = await errorOf(here.at('ada', keeping('present')).pay(11));
  expect(present).toMatchObject(overpaid(1n));
  expect(await there.pending('ada', patient)).toMatchObject({ timers: [] });
  await here.at('ada', patient).charge(10);
  expect((await next).value, 'the rejection has woken no watch').toEqual({ owed: 20 });

  for (const actors of [here, there]) {
    const at = (key: string) => actors.at('ada', keeping(key));
    expect(await errorOf(at('absent').pay(5))).toEqual(first);
    expect(await errorOf(at('present').pay(11))).toEqual(present);
    expect(await errorOf(at('invalid').validate())).toEqual(invalid);
    await expect(at('present').pay(1)).rejects.toMatchObject({ code: 'ERR_CONFLICT' });
    expect(await at('new').pay(5)).toBe(15);
    expect(await at('bug').fail()).toBe(15);
  }
  expect([await here.get('ada', patient), await ids()]).toEqual([{ owed: 15 }, ['ada']]);

  await here.at('ada', patient).close();
  expect(await errorOf(there.at('ada', keeping('present')).pay(11))).toEqual(present);
  expect(await ids()).toEqual([]);
}

/** For the data of `actors/stored-data/write-rejections.mjs`. */
export async function expectStoredRejections(cluster: GroupSource): Promise<void> {
  await using actors = await openDebts(cluster);
  expect(await actors.get('ada', patient)).toBeUndefined();
  await actors.at('ada', patient).charge(10);
  for (const key of ['snapshot', 'log'])
    expect(await errorOf(actors.at('ada', keeping(key)).pay(5))).toMatchObject(overpaid(5n));
  await actors.at('ada', patient).close();
}
