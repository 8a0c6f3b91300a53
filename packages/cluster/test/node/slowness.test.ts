/** The rule by which a member is slow, the measurement behind it, and the choice of successors. */
import type { NodeId } from '@quorate/core';
import { describe, expect, test } from 'vitest';
import { decodeAlive, encodeAlive } from '../../src/node/failure-detector.ts';
import { RoundTrip } from '../../src/node/slowness/round-trip.ts';
import { disadvantageOf, hasSlowedDown, patienceMs } from '../../src/node/slowness/rule.ts';
import { type GroupStatus, Succession } from '../../src/node/slowness/succession.ts';

const nodesOf = (names: string) => [...names] as NodeId[];
const [a, b, c] = nodesOf('abc') as [NodeId, NodeId, NodeId];

/** @param times what the first node of each key has measured to the second. All others are 2 ms. */
function rowsOf(names: string, times: Record<string, number>) {
  const members = nodesOf(names);
  const rowOf = (node: NodeId) => new Map(members.map((peer) => [peer, times[node + peer] ?? 2]));
  return new Map(members.map((node) => [node, rowOf(node)]));
}

describe('the rule', () => {
  test.each([
    ['equal members', 'abc', {}, undefined],
    ['three times the best plus the margin', 'abc', { ab: 26, ac: 26 }, undefined],
    ['more than that', 'abc', { ab: 27, ac: 27 }, 'bc'],
    ['pauses that only the others see', 'abc', { ba: 90, ca: 90 }, 'bc'],
    ['one slow link', 'abc', { ab: 500 }, undefined],
    ['equally slow members', 'abc', { ab: 80, ac: 80, bc: 80 }, undefined],
    ['two members', 'ab', { ab: 500 }, undefined],
    ['a slow pair among five', 'abcde', { ac: 90, ad: 90, ae: 90, bc: 90, bd: 90, be: 90 }, 'cde'],
  ])('%s', (_, names, times, successors) => {
    expect(disadvantageOf(a, nodesOf(names), rowsOf(names, times))?.successors.join('')).toBe(successors);
  });

  test('gives no verdict unless all members have reported', () => {
    const rows = rowsOf('abcd', { ab: 90, ac: 90, ad: 90 });
    expect(disadvantageOf(a, nodesOf('abcd'), rows)).toMatchObject({ ownMs: 90, best: b, bestMs: 2 });
    expect(disadvantageOf(a, nodesOf('abcde'), rows)).toBeUndefined();
  });

  test('counts only a value that has tripled', () => {
    const disadvantage = { ownMs: 90, best: b, bestMs: 2, successors: [b] };
    expect([29, 30].map((earlierMs) => hasSlowedDown(disadvantage, earlierMs))).toEqual([true, false]);
  });

  test.each([
    [300, [900, 12_000, 48_000]],
    [1_000, [3_000, 12_000, 48_000]],
    [2_000, [6_000, 24_000, 96_000]],
  ])('backs off with an election timeout of %i ms', (electionTimeoutMs, waits) => {
    expect([0, 1, 2].map((handOvers) => patienceMs({ electionTimeoutMs, handOvers }))).toEqual(waits);
  });
});

describe('a round trip', () => {
  /** One exchange a second, with a peer that has another clock and holds each stamp for 150 ms. */
  function link() {
    const [own, peer] = [new RoundTrip(), new RoundTrip()];
    let nowMs = 0;
    const exchange = (tripMs: number, times: number): void => {
      for (let count = 0; count < times; count++, nowMs += 1_000) {
        peer.receive({ sentMs: nowMs, echoMs: undefined }, nowMs + 7_000);
        own.receive({ sentMs: 0, echoMs: peer.takeEcho(nowMs + 7_150) }, nowMs + 150 + tripMs);
      }
    };
    return { own, exchange };
  }

  test('ignores two late samples of nine, but not three', () => {
    const { own, exchange } = link();
    exchange(2, 9);
    exchange(90, 2);
    expect(own.currentMs).toBe(2);
    exchange(90, 1);
    expect(own.currentMs).toBe(90);
  });

  test('becomes the usual one after an hour', () => {
    const { own, exchange } = link();
    exchange(2, 9);
    exchange(90, 58 * 60);
    expect(own.usualMs).toBe(2);
    exchange(90, 2 * 60);
    expect(own.usualMs).toBe(90);
  });
});

test('a probe is checked, and without one the message is that of earlier releases', () => {
  const alive = { life: 7, failedGroups: [], unheard: [] };
  const news = { handOvers: 1, offers: [[3, 40] as const], accepted: [4], chosen: [5] };
  const probe = { sentMs: 1.5, echoMs: undefined, row: new Map([[b, 0.25]]), news };
  expect(decodeAlive(encodeAlive({ ...alive, probe })).probe).toEqual(probe);
  expect(encodeAlive(alive)).toEqual([32, 7, [], []]);
  expect(() => decodeAlive(encodeAlive({ ...alive, probe: { ...probe, sentMs: Number.NaN } }))).toThrow(
    /finite/,
  );
});

describe('the successors', () => {
  type Follower = { readonly appliedIndex?: number; readonly role?: string; readonly mayLead?: boolean };

  interface Leader {
    readonly names?: string;
    /** The groups that it leads. By default it keeps two, as if all transfers failed. */
    readonly groupsAt?: (second: number) => readonly number[];
    readonly isSlowAt?: (second: number) => boolean;
    readonly sendsSnapshot?: (group: number, second: number) => boolean;
  }

  /** Node `a` is slow. @returns the targets of its transfers, by second */
  function transfersOf(followers: Record<string, Follower>, seconds: number, slow: Leader = {}) {
    const { names = 'abc', groupsAt = () => [0, 1], isSlowAt = () => true, sendsSnapshot } = slow;
    const transfers: Record<number, string> = {};
    let second = 0;
    const of = (node: NodeId, { mayLead = true, ...status }: Follower = followers[node] ?? {}) =>
      new Succession({
        node,
        tuning: { heartbeatMs: 100, electionTimeoutMs: [500, 1_000], handsOverWhenSlow: true },
        groups: () => groupsAt(second),
        sendsSnapshot: (group) => sendsSnapshot?.(group, second) ?? false,
        statusOf: () =>
          ({
            role: 'follower',
            epoch: 1,
            reign: 1,
            members: nodesOf(names),
            appliedIndex: 9,
            ...status,
          }) as unknown as GroupStatus,
        transfer: (_, to) => {
          transfers[second] = (transfers[second] ?? '') + to;
        },
        mayLead: () => mayLead,
        quorumRoundTripMs: () => 90,
        warn: () => undefined,
      });
    const leader = of(a, { role: 'leader' });
    const rows = rowsOf('abc', { ab: 90, ac: 90 });
    for (; second <= seconds; second++) {
      leader.review(isSlowAt(second) ? disadvantageOf(a, [a, b, c], rows) : undefined, rows, 1_000 * second);
      for (const node of [b, c]) {
        const follower = of(node);
        follower.receive(a, leader.newsFor(node));
        leader.receive(node, follower.newsFor(a));
      }
    }
    return transfers;
  }

  test('share the groups, and three attempts count as one hand-over', () => {
    expect(transfersOf({}, 20)).toEqual({ 3: 'bc', 5: 'cb', 7: 'bc', 20: 'bc' });
  });

  test.each([{ appliedIndex: 8 }, { role: 'learner' }, { mayLead: false }])(
    'exclude one with %o',
    (unfit) => {
      expect(transfersOf({ b: unfit }, 3)).toEqual({ 3: 'cc' });
      expect(transfersOf({ b: unfit, c: unfit }, 30)).toEqual({});
    },
  );

  test('of a placed group must be faster within that group', () => {
    expect(transfersOf({}, 30, { names: 'ab' })).toEqual({});
  });

  test('get a group only after its snapshot has been sent, and the others at once', () => {
    const groupsAt = (second: number) => (second <= 3 ? [0, 1] : [0]);
    const sendsSnapshot = (group: number, second: number) => group === 0 && second < 40;
    expect(transfersOf({}, 52, { groupsAt, sendsSnapshot })).toEqual({ 3: 'b', 52: 'b' });
  });

  test.each([
    [590, 12],
    [610, 3],
  ])('of a leader that is slow again after %i s get its groups %i s later', (againAt, wait) => {
    const isSlowAt = (second: number) => second <= 3 || second >= againAt;
    expect(transfersOf({}, againAt + wait, { isSlowAt })).toEqual({ 3: 'bc', [againAt + wait]: 'bc' });
  });

  test('get each new group of a member that stays slow after the first wait, which is not counted', () => {
    const groupsAt = (second: number) => (second % 20 <= 3 || second >= 60 ? [Math.floor(second / 20)] : []);
    const isSlowAt = (second: number) => second !== 59;
    expect(transfersOf({}, 72, { groupsAt, isSlowAt })).toEqual({ 3: 'b', 23: 'b', 43: 'b', 72: 'b' });
  });

  test('get new groups that arrive so often that the slow member always leads one', () => {
    const groupsAt = (second: number) => [Math.floor(second / 4)];
    const seconds = Object.keys(transfersOf({}, 30, { groupsAt })).map(Number);
    expect(new Set(seconds.map((second) => groupsAt(second)[0]))).toEqual(new Set([0, 1, 2, 3, 4, 5, 6, 7]));
  });

  test('are asked less and less often for a new group whose transfers fail', () => {
    const groupsAt = (second: number) => (second === 0 ? [] : [0]);
    const seconds = Object.keys(transfersOf({}, 70, { groupsAt })).map(Number);
    expect(seconds).toEqual([4, 6, 8, 12, 14, 16, 29, 31, 33]);
  });
});
