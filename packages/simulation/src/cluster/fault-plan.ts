/**
 * The fault plan of a seed: which faults happen when, and for how long, all drawn before the run begins.
 *
 * A plan is a list of strikes: faults that begin at fixed times, last a while, and may overlap. Some seeds have hardly
 * any and some very many, and each kind is left out of many seeds, so that the others show what they do without it
 * [SwarmTesting].
 */
import type { Random } from '@quorate/core';

/** The kinds of fault that can be injected into a simulated cluster. */
export const strikeKinds = [
  /** A power failure: unsynced writes may be lost. */
  'crash',
  'crash-all',
  /** A power failure in the middle of a write to the disk. */
  'crash-mid-write',
  /** The thread ends; the operating system keeps its writes. */
  'kill',
  /** The thread stops for a while, and then handles timers and messages that are out of date. */
  'pause',
  /** Nothing gets in or out. */
  'isolate',
  /** Can send and not receive. */
  'deafen',
  /** Can receive and not send. */
  'mute',
  /** Two or three sides. */
  'partition',
  /** Single links, some in one direction only; every node still reaches some other. */
  'cut-links',
  'cut-client',
  /** Loss, duplication, reordering and delay on all links. */
  'storm',
  /** Delays beyond an election timeout on the links of one node. */
  'slow-links',
  /** Delays of about an election timeout on all links: votes arrive when their candidate has begun another election. */
  'slow-mesh',
  /** A fault is injected into every new leader shortly after it begins to lead. */
  'hunt-leaders',
  /** No operation on the disk returns. */
  'hang-disk',
  'slow-disk',
  /** One write or sync fails with EIO. */
  'fail-disk',
  /** No space is left. */
  'fill-disk',
  /** The wall clock is set forwards or backwards. */
  'jump-clock',
  /** A client's process ends, and a new one continues under its session names. */
  'restart-client',
] as const;

/** A kind of fault in the plan of a run, such as `crash` or `kill`. */
export type StrikeKind = (typeof strikeKinds)[number];

export interface Strike {
  readonly kind: StrikeKind;
  /** Milliseconds of virtual time since the beginning. */
  readonly atMs: number;
  readonly forMs: number;
  /** The leader at that time, or the member at this fraction of the list, 0 to 1. */
  readonly target: 'leader' | number;
  /** For what is drawn when it begins: the sides of a partition, which links, how much. */
  readonly seed: number;
}

export interface FaultPlan {
  readonly nodes: number;
  /** By time. A strike is named by its place in the list, so that a part of the plan can be replayed. */
  readonly strikes: readonly Strike[];
}

/**
 * The share of seeds in which no leader lasts for long, so that each finds what several earlier ones left half done.
 * Little else happens in them, so they take little time.
 */
const contestedShare = 0.25;

/** These have an effect only after a few elections, so they last longer. */
const lasting: ReadonlySet<StrikeKind> = new Set([
  'storm',
  'slow-mesh',
  'slow-links',
  'hunt-leaders',
  'cut-links',
]);

/** What was not synced is lost by these alone. */
const losing: ReadonlySet<StrikeKind> = new Set(['crash', 'crash-all', 'crash-mid-write']);

/** How many of a hundred seeds have how many nodes. */
const nodesShares: readonly (readonly [nodes: number, share: number])[] = [
  [1, 3],
  [2, 4],
  [3, 46],
  [4, 6],
  [5, 33],
  [6, 3],
  [7, 5],
];

/** Draws the plan of a seed. */
export function drawFaultPlan(random: Random): FaultPlan {
  const nodes = drawWeighted(random, nodesShares);
  const isContested = random.chance(contestedShare);
  const horizonMs = (600 + random.next() * 2_400) * (isContested ? 2 : 1);
  const count = isContested ? random.below(4) : drawStrikeCount(random);
  const shares = strikeKinds.map(
    (kind) => [kind, random.chance(0.45) ? 0 : random.next() * (losing.has(kind) ? 2 : 1)] as const,
  );
  const strikes = Array.from({ length: count }, () =>
    drawStrike(drawWeighted(random, shares), horizonMs, random),
  );
  if (isContested) {
    const kinds: readonly StrikeKind[] = drawWeighted<readonly StrikeKind[]>(random, [
      [['hunt-leaders'], 6],
      [['slow-mesh'], 3],
      [['hunt-leaders', 'slow-mesh'], 1],
    ]);
    for (const kind of kinds) strikes.push({ ...drawStrike(kind, 0, random), forMs: horizonMs });
  }
  return { nodes, strikes: strikes.sort((one, other) => one.atMs - other.atMs) };
}

function drawStrikeCount(random: Random): number {
  const intensity = random.next();
  if (intensity < 0.12) return random.below(2);
  if (intensity < 0.8) return 3 + random.below(10);
  return 12 + random.below(18);
}

function drawStrike(kind: StrikeKind, horizonMs: number, random: Random): Strike {
  return {
    kind,
    atMs: 10 + random.next() * horizonMs,
    forMs: (lasting.has(kind) ? 60 : 20) * 2 ** (random.next() * 5),
    target: random.chance(0.5) ? 'leader' : random.next(),
    seed: random.below(2 ** 32),
  };
}

/** One of the choices, by weight; the first if all weigh nothing. */
export function drawWeighted<Choice>(
  random: Random,
  choices: readonly (readonly [choice: Choice, weight: number])[],
): Choice {
  let left = random.next() * choices.reduce((sum, [, weight]) => sum + weight, 0);
  for (const [choice, weight] of choices) {
    left -= weight;
    if (left < 0) return choice;
  }
  return (choices[0] as readonly [Choice, number])[0];
}

export function oneOf<T>(random: Random, all: readonly T[]): T {
  return all[random.below(all.length)] as T;
}
