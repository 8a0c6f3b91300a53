// @module-tag slow
/** A call rejects what it would have to ignore, and accepts ordinary use. */
import { expect, test } from 'vitest';
import { KeyvStore } from '../../src/adapters/keyv.ts';
import { fastifySessionStore } from '../../src/adapters/session.ts';
import { Balancer, HashRing, rendezvousHash } from '../../src/index.ts';
import { codeOf, type Opened, onCalmCluster } from '../calm-cluster.ts';

/** Passes arguments that the types forbid, as JavaScript can. */
const loosely = <T extends object>(target: T, method: keyof T, ...given: unknown[]): unknown =>
  Reflect.apply(target[method] as () => unknown, target, given);
const unset = (name: string): object => ({ [name]: undefined });

const mistakes: Record<string, (opened: Opened) => unknown> = {
  'kv.put: ifRevision is undefined': ({ kv }) => kv.put('a', 1, unset('ifRevision')),
  'kv.put: lock is undefined': ({ kv }) => kv.put('a', 1, unset('lock')),
  'kv.delete: ifRevision is undefined': ({ kv }) => kv.delete('a', unset('ifRevision')),
  'kv.transact: lock is undefined': ({ kv }) => kv.transact(() => 1, unset('lock')),
  'names.write: ifGeneration is undefined': ({ names }) => names.write('/a', 1, unset('ifGeneration')),
  'names.delete: lock is undefined': ({ names }) => names.delete('/a', unset('lock')),
  't.delete takes no options, but got ifRevision': ({ kv }) =>
    kv.transact((t) => loosely(t, 'delete', 'a', { ifRevision: 7 })),
  'locks.semaphore takes no options, but got ttlMs': ({ locks }) =>
    loosely(locks, 'semaphore', 'a', 1, { ttlMs: 1 }),
  'locks.barrier takes no options, but got timeoutMs': ({ locks }) =>
    loosely(locks, 'barrier', 'a', 1, { timeoutMs: 1 }),
  'unknown option weight; allowed: points': () => new HashRing(['a'], { weight: 2 } as object),
  'ring.add takes no options, but got weight': () => loosely(new HashRing([]), 'add', 'a', { weight: 2 }),
  'rendezvousHash takes no options, but got weights': () =>
    loosely({ rendezvousHash }, 'rendezvousHash', 'k', ['a'], { weights: {} }),
  'unknown option weights; allowed: policy': () =>
    new Balancer(['a'], { policy: 'random', ...({ weights: {} } as object) }),
  'unknown option ttl; allowed: prefix': ({ kv }) => new KeyvStore(kv, { ttl: 1 } as object),
  'unknown option ttl; allowed: prefix, ttlMs': ({ kv }) => fastifySessionStore(kv, { ttl: 1 } as object),
};

test(
  'each mistake is rejected, and changes nothing',
  onCalmCluster(async (opened) => {
    await opened.kv.put('a', 'kept');
    for (const [text, make] of Object.entries(mistakes))
      await expect((async () => make(opened))(), text).rejects.toMatchObject({
        code: 'ERR_OPTION_INVALID',
        message: expect.stringContaining(text),
      });
    expect((await opened.kv.get('a'))?.value).toBe('kept');
  }),
);

test(
  'ordinary use is accepted',
  onCalmCluster(async ({ kv, locks, names }) => {
    const lock = await locks.acquire('a');
    await kv.delete('a', { lock, ...unset('signal') });
    await kv.transact((t) => Promise.all(['a', 'b'].map(t.get, t)), { lock });
    await kv.transact((t) => new Set(['a']).forEach(t.delete, t));
    await kv.getMany(['a']);
    await names.write('/a', 1, { ephemeral: true });
    expect(await names.delete('/a')).toBe(true);
  }),
);

test(
  'a cleanup that has nothing to wait for succeeds despite its signal',
  onCalmCluster(async ({ kv }) => {
    expect(await codeOf(kv.close({ signal: AbortSignal.abort() }))).toBeUndefined();
  }),
);
