/** `quorate/keyv`: a storage adapter for Keyv 5 and 6. */
import { EventEmitter } from 'node:events';
import { checkNames } from '@quorate/core/internal';
import { checkName, invalid } from '../format/limits.ts';
import type { Kv } from '../kv/kv.ts';
import { expiringIn } from './expiry.ts';
import { withKv } from './kv-source.ts';

/** The options of a {@link KeyvStore}. */
export interface KeyvStoreOptions {
  /** What every key begins with. `clear()` deletes only keys with this prefix. Default `keyv/`. */
  readonly prefix?: string;
}

/**
 * Keeps the entries of Keyv in a {@link Kv}, which the caller opens and closes. Expired entries are removed by the cluster.
 *
 * @example
 * ```ts
 * const cache = new Keyv({ store: new KeyvStore(kv) });
 * ```
 */
export class KeyvStore extends EventEmitter {
  /** Keyv 5 offers `iterator()` only for dialects that it knows, and that of etcd is the closest. */
  readonly opts = { dialect: 'etcd' };
  readonly #kv: Kv | (() => Kv | Promise<Kv>);
  readonly #prefix: string;
  #namespace: string | undefined;
  /** Keyv tells neither `clear` nor `iterator` its own namespace, so the store cannot know which is meant. */
  #isShared = false;

  /** @param kv an open `Kv`, or a function that returns the current one, which is called for each operation */
  constructor(kv: Kv | (() => Kv | Promise<Kv>), options: KeyvStoreOptions = {}) {
    super();
    checkNames(options, ['prefix']);
    const { prefix = 'keyv/' } = options;
    checkName('prefix', prefix);
    this.#kv = kv;
    this.#prefix = prefix;
  }

  /** Keyv sets this, and puts it in front of its keys. */
  get namespace(): string | undefined {
    return this.#namespace;
  }

  set namespace(namespace: string | undefined) {
    if (this.#namespace !== undefined && namespace !== this.#namespace) this.#isShared = true;
    this.#namespace = namespace;
  }

  /** Returns the value, or `undefined` if the key does not exist. */
  async get<Value>(key: string): Promise<Value | undefined> {
    return (await withKv(this.#kv, (kv) => kv.get<Value>(this.#prefix + key)))?.value;
  }

  /** Stores the value. Without `ttlMs`, or with 0, it does not expire. */
  async set(key: string, value: unknown, ttlMs?: number): Promise<void> {
    await withKv(this.#kv, (kv) => kv.put(this.#prefix + key, value, expiringIn(ttlMs || undefined)));
  }

  /** Returns whether the key existed. */
  async delete(key: string): Promise<boolean> {
    return withKv(this.#kv, (kv) => kv.delete(this.#prefix + key));
  }

  /**
   * Deletes the keys of the namespace, or all keys of this store if it has none.
   * @throws CodedError `ERR_OPTION_INVALID` if the store has had two namespaces
   */
  async clear(): Promise<void> {
    this.#requireOneNamespace('clear() could delete');
    const prefix = this.#prefixOf(this.namespace);
    await withKv(this.#kv, (kv) => kv.deletePrefix(prefix));
  }

  /**
   * Yields the keys of the namespace with their values.
   * @throws CodedError `ERR_OPTION_INVALID` if the store has had two namespaces
   */
  async *iterator<Value>(namespace?: string): AsyncGenerator<[string, Awaited<Value>], void> {
    this.#requireOneNamespace('iterator() could yield');
    const entries = await withKv(this.#kv, (kv) => kv.list<Awaited<Value>>(this.#prefixOf(namespace)));
    for await (const { key, value } of entries) yield [key.slice(this.#prefix.length), value];
  }

  #requireOneNamespace(risk: string): void {
    if (this.#isShared)
      throw invalid(
        'namespace',
        this.#namespace,
        'a KeyvStore of its own for each Keyv, which gets its namespace in the constructor',
        `this KeyvStore has had two namespaces, so ${risk} the keys of the wrong one`,
      );
  }

  #prefixOf(namespace: string | undefined): string {
    return namespace ? `${this.#prefix}${namespace}:` : this.#prefix;
  }
}
