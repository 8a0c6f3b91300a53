/** The contract of the watch of one key. */
import { Kv } from '@quorate/services';
import { expect } from 'vitest';
import { onShards } from './layouts.ts';
import { next, replaceLeaders } from './steps.ts';
import { type ContractTest, patient } from './test-cluster.ts';

export const exact: ContractTest = {
  name: 'an exact watch gets the entry and the changes of its key, and of no longer one',
  async run(cluster) {
    const kv = await Kv.open(cluster.addClient(), patient);
    const longer = ['user/10', 'user/11', 'user/12', 'user/1/name', 'user/1\0'];
    const putAll = (keys: string[], value: string) =>
      Promise.all(keys.map((key) => kv.put(key, value, patient)));
    await putAll([...longer, 'user/1'], 'first');
    await using watch = kv.watch('user/1', { exact: true, initial: true });
    await using absent = kv.watch('user/', { exact: true, initial: true });
    const first = await next(watch);
    await putAll(longer, 'other');
    await replaceLeaders(cluster);
    await putAll(['user/1', 'user/'], 'second');
    await kv.delete('user/1', patient);
    await using resumed = kv.watch('user/1', { exact: true, from: first.cursor });
    const changes = [first, await next(watch), await next(watch), await next(resumed), await next(absent)];
    expect(
      changes.map(({ key, value }) => `${key}=${value}`),
      'another key was delivered',
    ).toEqual(['user/1=first', 'user/1=second', 'user/1=undefined', 'user/1=second', 'user/=second']);
  },
};

export const shardedExact = onShards(exact);
