// @module-tag slow
/** Dropping tombstones, against a twin that keeps them all. */

import type { ActorContext } from '@quorate/core';
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { deleteOf, type KeyState, merge, neverWritten, putOf } from '../../src/available/key-state.ts';
import { pageOfKeys } from '../../src/available/pages.ts';
import type { VersionVector } from '../../src/available/version-vector.ts';
import { tables, VersionedKeys } from '../../src/available/versioned-keys.ts';
import { Writer } from '../../src/available/writer.ts';
import { range } from '../contract/steps.ts';

class Node {
  readonly store = new VersionedKeys();
  readonly #writer: Writer;
  #puts = 0;

  constructor(node: string) {
    const context = { node, random: { next: () => 0 }, clock: { nowMs: () => 0, wallMs: () => 0 } };
    this.#writer = new Writer(context as ActorContext);
  }

  stateOf(key: string): KeyState {
    return this.store.stateOf('keys', key);
  }

  reserve(key: string, replaced: VersionVector, value: string): KeyState {
    const put = { key, id: String(this.#puts++), replaced, bytes: 0 };
    return putOf(replaced, [...this.#writer.reserve(put, this.stateOf(key)), value]);
  }

  drop(): void {
    this.store.dropTombstones(this.store.changes, 1e6, (key) => this.#writer.release(key));
  }

  pull({ store }: Node): void {
    for (const table of tables)
      for (const key of [...store.tree(table).keys()])
        this.store.merge(table, key, store.stateOf(table, key));
  }
}

const valuesOf = ([, siblings]: KeyState) => siblings.map(([, , value]) => value).sort();
const keys = ['x', 'y'];

test('whenever tombstones are dropped, and however late writes arrive again, the same values remain', () => {
  const step = fc.record({
    kind: fc.constantFrom('put', 'put', 'delayed put', 'delete', 'delete', 'forged', 'again', 'pull', 'drop'),
    key: fc.constantFrom(...keys),
    at: fc.nat(2),
    other: fc.nat(2),
    number: fc.nat(50),
  });
  const property = fc.property(fc.array(step, { maxLength: 50, size: 'max' }), (steps) => {
    const nodes = ['a', 'b', 'c'].map((name) => new Node(name));
    const twin = new Map<string, KeyState>();
    const sent: [string, KeyState][] = [];
    const write = (node: Node, key: string, state: KeyState): void => {
      node.store.merge('keys', key, state);
      twin.set(key, merge(twin.get(key) ?? neverWritten, state));
    };
    for (const [count, { kind, key, at, other, number }] of steps.entries()) {
      const [here, there] = [nodes[at], nodes[other]];
      if (here === undefined || there === undefined) continue;
      const [seen] = there.stateOf(key);
      const again = sent[number % sent.length];
      if (kind === 'pull') here.pull(there);
      else if (kind === 'drop') here.drop();
      else if (kind === 'again') again && write(here, ...again);
      else if (kind === 'forged') write(here, key, deleteOf(there.stateOf(key === 'x' ? 'y' : 'x')[0]));
      else {
        const state =
          kind === 'delete' ? deleteOf(seen) : there.reserve(key, number % 3 ? seen : [], `v${count}`);
        sent.push([key, state]);
        if (kind !== 'delayed put') write(here, key, state);
      }
    }
    for (const _ of range(2)) for (const here of nodes) for (const there of nodes) here.pull(there);
    for (const key of keys)
      for (const node of nodes)
        expect(valuesOf(node.stateOf(key))).toEqual(valuesOf(twin.get(key) ?? neverWritten));
  });
  fc.assert(property, { seed: 1, numRuns: 150 });
});

test('keys that were written once or often, and then deleted, leave one range for each name of the writer', () => {
  const node = new Node('a');
  for (const round of range(3))
    for (const at of range(300).filter((at) => at % 3 >= round)) {
      const key = `key/${at}`;
      node.store.merge('keys', key, node.reserve(key, node.stateOf(key)[0], 'value'));
    }
  for (const key of [...node.store.tree('keys').keys()])
    node.store.merge('keys', key, deleteOf(node.stateOf(key)[0]));
  node.drop();
  expect([...node.store.tree('keys').keys()]).toEqual([]);
  expect(node.store.tree('keys').root()).toBe(0);
  const writers = [...node.store.tree('dropped').keys()];
  expect(writers.map((writer) => node.store.stateOf('dropped', writer)[0].length)).toEqual([1, 1]);
});

test('a listing misses no key when tombstones are dropped between its pages', () => {
  const node = new Node('a');
  const all = range(6_000).map((at) => `key/${at}`);
  for (const key of all) node.store.merge('keys', key, node.reserve(key, [], 'value'));
  const leaves = range(128 * 128);
  const listed: string[] = [];
  for (let after = ''; leaves.length > 0; ) {
    const [page, finished, last] = pageOfKeys(node.store, 'keys', leaves, after);
    for (const [key] of page) {
      listed.push(key);
      node.store.merge('keys', key, deleteOf(node.stateOf(key)[0]));
    }
    node.drop();
    leaves.splice(0, finished);
    after = last;
  }
  expect(listed.sort()).toEqual(all.sort());
});
