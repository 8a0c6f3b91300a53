/** What follows from the state hashes that replicas report, as a table, and the exchange of these reports. */
import type { NodeId } from '@quorate/core';
import { describe, expect, test } from 'vitest';
import { thrownBy } from '../../../core/test/outcomes.ts';
import type { LogIndex } from '../../src/protocols/protocol.ts';
import { DivergenceWatch } from '../../src/replica/divergence.ts';
import {
  checkpointEntries,
  isCheckpoint,
  judgeDivergence,
  type StateReport,
} from '../../src/state/state-hash.ts';
import { firstEpoch } from './first-epoch.ts';

const names = ['a', 'b', 'c', 'd', 'e'] as NodeId[];
const [a, b, c] = names as [NodeId, NodeId, NodeId];

describe('the judgement of the first node, by what the others report', () => {
  // One letter a member: the hash that it reports, or a dot for silence. The first is the judge.
  test.each([
    ['x', 'agreed', 'a lone voter is its own majority'],
    ['xx', 'agreed', 'both agree'],
    ['xy', 'no-majority', 'of two that differ neither is right'],
    ['x.', 'open', 'the other is silent'],
    ['xxx', 'agreed', 'all agree'],
    ['xx.', 'agreed', 'a majority is enough'],
    ['xxy', 'agreed', 'the other is the one that differs'],
    ['xyy', 'outvoted', 'a minority of one'],
    ['xyz', 'no-majority', 'all differ'],
    ['xy.', 'disputed', 'the third may settle it'],
    ['x..', 'open', 'nobody has contradicted'],
    ['xxxyy', 'agreed', 'three of five'],
    ['xyyyx', 'outvoted', 'two of five'],
    ['xxyy.', 'disputed', 'the fifth may settle it'],
    ['xxyyz', 'no-majority', 'two, two and one'],
    ['xyz..', 'disputed', 'two silent ones could still join any'],
    ['xyzw.', 'no-majority', 'one more cannot make three'],
    ['xyy..', 'disputed', 'two are no majority of five'],
    ['xxx..', 'agreed', 'three of five, two silent'],
    ['xxxx', 'agreed', 'four of four'],
    ['xxyy', 'no-majority', 'a tie of four'],
    ['xxy.', 'disputed', 'two of four are no majority'],
  ] as const)('%s: %s (%s)', (reported, expected, _) => {
    const voters = names.slice(0, reported.length);
    const reports = new Map<NodeId, StateReport>();
    for (const [at, hash] of [...reported].entries()) {
      const node = names[at] as NodeId;
      if (hash !== '.') reports.set(node, { hash, origin: node });
    }
    expect(judgeDivergence({ voters, reports, own: 'x' }).type).toBe(expected);
  });

  test('names the hash of the majority', () => {
    const reports = new Map([
      [a, { hash: 'x', origin: a }],
      [b, { hash: 'y', origin: b }],
      [c, { hash: 'y', origin: c }],
    ]);
    expect(judgeDivergence({ voters: [a, b, c], reports, own: 'x' })).toEqual({
      type: 'outvoted',
      majority: 'y',
    });
  });

  test.each([
    ['xx', 'agreed'],
    ['yy', 'outvoted'],
    ['y.', 'disputed'],
    ['xy', 'no-majority'],
    ['..', 'open'],
    ['x.', 'open'],
  ])('one that only learns is not counted: with voters that say %s it is %s', (said, expected) => {
    const reports = new Map<NodeId, StateReport>([[a, { hash: 'x', origin: a }]]);
    for (const [at, hash] of [...said].entries()) {
      const node = [b, c][at] as NodeId;
      if (hash !== '.') reports.set(node, { hash, origin: node });
    }
    expect(judgeDivergence({ voters: [b, c], reports, own: 'x' }).type).toBe(expected);
  });
});

describe('a replica that has its state from another does not count beside that one', () => {
  // One hash and one origin a member; a dot for silence, a question mark for an origin that is not known.
  test.each([
    ['xyy', 'abb', 'no-majority', 'one against one: neither is right'],
    ['xxy', 'aac', 'no-majority', 'the same from the other side'],
    ['xyyxx', 'abbde', 'agreed', 'three against one'],
    ['xyyyy', 'abbbb', 'no-majority', 'one against one, four times'],
    ['xyyyy', 'abbde', 'outvoted', 'three others have computed it'],
    ['xyy', 'a??', 'no-majority', 'nobody knows whose it was: perhaps of one'],
    ['xxx', 'aaa', 'agreed', 'nobody is left who could contradict'],
    ['xx.', 'aa.', 'open', 'the silent one may'],
    ['xx.', 'ab.', 'agreed', 'two have computed it'],
    ['xyy..', 'abb..', 'disputed', 'two silent ones may settle it'],
  ] as const)('%s of %s: %s (%s)', (reported, origins, expected, _) => {
    const voters = names.slice(0, reported.length);
    const reports = new Map<NodeId, StateReport>();
    for (const [at, node] of voters.entries()) {
      const [hash = '.', origin] = [reported[at], origins[at]];
      if (hash !== '.') reports.set(node, { hash, origin: origin === '?' ? undefined : (origin as NodeId) });
    }
    expect(judgeDivergence({ voters, reports, own: 'x' }).type).toBe(expected);
  });
});

/** Checkpoint number `at`, counted from 1. */
const index = (at: number): LogIndex => (at * checkpointEntries) as LogIndex;

function watchOf(self: NodeId, voters: readonly NodeId[]) {
  const reported: [NodeId, number, string][] = [];
  const confirmed: number[] = [];
  const now = { hash: '' };
  const watch = new DivergenceWatch({
    self,
    state: {
      epoch: { ...firstEpoch, members: voters },
      stateHash: () => now.hash,
      origin: self,
      confirm: (_, at) => confirmed.push(at),
    },
    report: (to, at, { hash }) => reported.push([to, at, hash]),
  });
  const applied = (at: number, hash: string): void => {
    now.hash = hash;
    watch.applied(index(at));
  };
  const heard = (from: NodeId, at: number, hash: string, origin = from): void =>
    watch.heard(from, index(at), { hash, origin });
  return { watch, reported, confirmed, applied, heard };
}

const diverged = expect.objectContaining({ code: 'ERR_STATE_DIVERGED' });

describe('the watch', () => {
  test('hashes and reports at checkpoints, and not in between', () => {
    const { watch, reported, applied } = watchOf(a, [a, b, c]);
    for (let at = 1; at <= 3; at++) {
      for (let before = index(at - 1) + 1; before < index(at); before++) watch.applied(before as LogIndex);
      applied(at, `hash ${at}`);
    }
    expect(reported).toEqual([1, 2, 3].flatMap((at) => [b, c].map((to) => [to, index(at), `hash ${at}`])));
    expect(isCheckpoint(checkpointEntries - 1)).toBe(false);
  });

  test('stops when the last report that was missing makes it a minority', () => {
    const { applied, heard } = watchOf(a, [a, b, c]);
    applied(1, 'x');
    heard(b, 1, 'y');
    const error = thrownBy(() => heard(c, 1, 'y'));
    expect(error).toEqual(diverged);
    expect(error).toMatchObject({ details: { index: index(1), reports: { a: 'x', b: 'y', c: 'y' } } });
    expect(String(error)).toContain('a majority has y');
  });

  test('stops when it comes to an index later than the majority', () => {
    const { applied, heard } = watchOf(a, [a, b, c]);
    heard(b, 1, 'y');
    heard(c, 1, 'y');
    expect(thrownBy(() => applied(1, 'x'))).toEqual(diverged);
  });

  test('goes on when another is the one that differs', () => {
    const { applied, heard } = watchOf(a, [a, b, c]);
    applied(1, 'x');
    heard(b, 1, 'y');
    heard(c, 1, 'x');
    heard(b, 1, 'y');
    for (let at = 2; at < 100; at++) {
      applied(at, `x${at}`);
      heard(b, at, `y${at}`);
      heard(c, at, `x${at}`);
    }
  });

  test('stops when no majority can come about', () => {
    const { applied, heard } = watchOf(a, [a, b, c]);
    applied(1, 'x');
    heard(b, 1, 'y');
    const error = thrownBy(() => heard(c, 1, 'z'));
    expect(error).toEqual(diverged);
    expect(String(error)).toContain('no hash has a majority');
  });

  test('makes up for a lost report by the next one', () => {
    const { applied, heard } = watchOf(a, [a, b, c]);
    applied(1, 'x1');
    heard(b, 1, 'y1');
    applied(2, 'x2');
    heard(c, 2, 'y2');
    expect(thrownBy(() => heard(b, 2, 'y2'))).toEqual(diverged);
  });

  test('an agreement settles what was disputed before it', () => {
    const { applied, heard } = watchOf(a, [a, b, c]);
    applied(1, 'x1');
    heard(b, 1, 'y1');
    applied(2, 'x2');
    heard(b, 2, 'x2');
    for (let at = 3; at < 60; at++) {
      applied(at, `x${at}`);
      heard(b, at, `x${at}`);
    }
  });

  test('two that differ do not go on for long while the third is silent', () => {
    const { applied, heard } = watchOf(a, [a, b, c]);
    let stoppedAt = 0;
    for (let at = 1; stoppedAt === 0 && at < 100; at++) {
      const error = thrownBy(() => {
        applied(at, `x${at}`);
        heard(b, at, `y${at}`);
      });
      if (error === undefined) continue;
      expect(error).toEqual(diverged);
      stoppedAt = at;
    }
    expect(stoppedAt).toBe(17);
  });

  test('waits for ever while nobody contradicts', () => {
    const { applied } = watchOf(a, [a, b, c]);
    for (let at = 1; at < 3_000; at++) applied(at, `x${at}`);
  });

  test('keeps what members far ahead have reported until it gets there', () => {
    const { applied, heard } = watchOf(a, [a, b, c]);
    for (let at = 1; at <= 500; at++) for (const from of [b, c]) heard(from, at, `y${at}`);
    for (let at = 1; at < 500; at++) {
      const error = thrownBy(() => applied(at, at < 300 ? `y${at}` : `x${at}`));
      if (at < 300) expect(error).toBe(undefined);
      else return expect(error).toEqual(diverged);
    }
    expect.unreachable();
  });

  test('keeps no more of what is far ahead than its bound', () => {
    const { applied, heard } = watchOf(a, [a, b, c]);
    for (let at = 1; at <= 5_000; at++) for (const from of [b, c]) heard(from, at, `y${at}`);
    // Forgotten, so there is nothing to compare with.
    applied(1, 'x1');
    expect(thrownBy(() => applied(4_999, 'x'))).toEqual(diverged);
  });

  test('takes no report from a stranger', () => {
    const { watch, applied, heard } = watchOf(a, [a, b, c]);
    applied(1, 'x');
    for (const stranger of ['d', 'e'] as NodeId[]) heard(stranger, 1, 'y');
    expect(watch.isDisputed).toBe(false);
  });

  test('compares at any index that others have reported', () => {
    const { watch } = watchOf(a, [a, b, c]);
    for (const from of [b, c]) watch.heard(from, 5 as LogIndex, { hash: 'y', origin: from });
    watch.applied(4 as LogIndex);
    expect(thrownBy(() => watch.applied(5 as LogIndex))).toEqual(diverged);
  });

  test('repeats its latest report once for one who contradicts it, and is in doubt until a majority agrees again', () => {
    const { watch, reported, applied, heard } = watchOf(a, [a, b, c]);
    applied(1, 'x');
    heard(b, 1, 'x');
    reported.length = 0;
    heard(c, 1, 'y');
    heard(c, 1, 'y');
    expect(reported).toEqual([b, c].map((to) => [to, index(1), 'x']));
    expect(watch.isDisputed).toBe(true);
    heard(b, 1, 'x');
    expect(watch.isDisputed).toBe(false);
  });

  test('a member that reports twice has started anew: what it says last counts', () => {
    const { applied, heard } = watchOf(a, [a, b, c]);
    applied(1, 'x');
    heard(b, 1, 'y');
    heard(b, 1, 'x');
    heard(c, 1, 'y');
  });

  test('confirms the own state where a majority of origins has come to the same', () => {
    const { applied, heard, confirmed } = watchOf(a, [a, b, c]);
    applied(1, 'x1');
    heard(b, 1, 'x1', a);
    expect(confirmed).toEqual([]);
    applied(2, 'x2');
    heard(c, 2, 'x2');
    expect(confirmed).toEqual([index(2)]);
  });
});
