// @module-tag slow
/** How long everything may take while ballots pass and nothing is chosen. */
import { expect, test } from 'vitest';
import { ProtocolCluster } from '../../../src/protocols/conformance/cluster.ts';
import type { Slot } from '../../../src/protocols/multi-paxos/ballot.ts';
import {
  backOffFactor,
  type FailedBallots,
  noteBallotPassed,
} from '../../../src/protocols/multi-paxos/failed-ballots.ts';
import { multiPaxos } from '../../../src/protocols/multi-paxos/multi-paxos.ts';

const slot = (number: number): Slot => number as Slot;
const blank = (): FailedBallots => ({ count: 0, chosenUpTo: slot(0), lastAtMs: 0 });
const electionTimeoutMaxMs = 300;

test('the first ballots take no longer than any; each further one doubles the waits, up to sixteen times', () => {
  const failed = blank();
  const waits: number[] = [];
  for (let nowMs = 100; nowMs <= 900; nowMs += 100) {
    const present = { chosenUpTo: slot(0), nowMs, electionTimeoutMaxMs };
    noteBallotPassed(failed, present);
    waits.push(backOffFactor(failed, present));
  }
  expect(waits).toEqual([1, 1, 2, 4, 8, 16, 16, 16, 16]);
  // As soon as something is chosen all is as usual.
  const present = { chosenUpTo: slot(1), nowMs: 1_000, electionTimeoutMaxMs };
  expect(backOffFactor(failed, present)).toBe(1);
  noteBallotPassed(failed, present);
  expect(failed.count).toBe(0);
});

test('after a calm time a silent leader is missed as soon as ever, though nobody had anything to propose', () => {
  const cluster = new ProtocolCluster({ protocol: multiPaxos, nodes: 3 });
  cluster.elect('n1');
  const missedAfterMs = (): number => {
    const silent = cluster.leader() ?? '';
    cluster.partition(
      cluster.members.filter((name) => name !== silent),
      [silent],
    );
    const sinceMs = cluster.nowMs;
    expect(cluster.runUntil(() => cluster.leader() !== silent, 60_000)).toBe(true);
    const tookMs = cluster.nowMs - sinceMs;
    cluster.heal();
    cluster.run(300);
    return tookMs;
  };
  for (let change = 0; change < 8; change++) missedAfterMs();
  cluster.run(600_000);
  expect(missedAfterMs()).toBeLessThan(600);
});

test('a value that takes each node longer than an election timeout to read is chosen in the end', () => {
  const cluster = new ProtocolCluster({ protocol: multiPaxos, nodes: 3, network: { delayMs: [0.5, 1] } });
  cluster.elect('n1');
  const large = 'x'.repeat(4 << 20);
  const readMs = 800;
  const isLarge = ({ message }: (typeof cluster.held)[number]): boolean =>
    (message.type === 'accept' && message.entries.length > 0) ||
    (message.type === 'promise' && message.accepted.length > 0);
  cluster.hold = () => true;
  // Whoever reads the value does nothing else meanwhile, and what has come behind it waits.
  const busy = new Map<string, { readonly untilMs: number; readonly reads: unknown }>();
  const readMail = (name: string): void => {
    for (let next = firstTo(name); next !== undefined; next = firstTo(name)) {
      const { untilMs = 0, reads } = busy.get(name) ?? {};
      if (untilMs > cluster.nowMs) return;
      if (isLarge(next) && reads !== next) busy.set(name, { untilMs: cluster.nowMs + readMs, reads: next });
      else cluster.deliverHeld((envelope) => envelope === next);
    }
  };
  const firstTo = (name: string) => cluster.held.find(({ to }) => to === name);
  cluster.propose('n1', large);
  const isChosen = (): boolean => cluster.committedTexts('n2').includes(large);
  while (!isChosen() && cluster.nowMs < 60_000) {
    cluster.run(5);
    for (const name of cluster.members) readMail(name);
  }
  expect(cluster.nowMs).toBeLessThan(30_000);
});
