/** The faults of a run. Each one begins on a cluster whose processes are all running, and undoes itself. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Random } from '@quorate/core';
import { type Deployment, isMember, type Machine } from './deployment.ts';
import type { Direction, Router } from './router.ts';

export interface Stage {
  readonly deployment: Deployment;
  readonly router: Router;
  readonly random: Random;
  /** Writes a line into the run's journal. */
  note(text: string): void;
}

/** @returns whether it had an effect that could be observed */
export type Fault = (stage: Stage) => Promise<boolean>;

export function shuffled<Item>(random: Random, items: readonly Item[]): Item[] {
  return items
    .map((item) => ({ item, place: random.next() }))
    .sort((a, b) => a.place - b.place)
    .map(({ item }) => item);
}

export const pick = <Item>(random: Random, items: readonly Item[]): Item =>
  items[random.below(items.length)] as Item;

const namesOf = (machines: readonly Machine[]): string => machines.map(({ name }) => name).join(', ');

const between = (from: readonly Machine[], to: readonly Machine[]): Direction[] =>
  from.flatMap((one) => to.map((other): Direction => [one.name, other.name]));

/** Cuts the sides that `sidesOf` chooses from the shuffled members and clients. */
function cut(
  directions: 'both' | 'one',
  sidesOf: (members: Machine[], clients: Machine[]) => [Machine[], Machine[]],
): Fault {
  return async ({ deployment, router, random, note }) => {
    const machines = shuffled(random, deployment.machines);
    const sides = sidesOf(
      machines.filter(isMember),
      machines.filter((machine) => !isMember(machine)),
    );
    const [from, to] = random.chance(0.5) ? sides : [sides[1], sides[0]];
    // A link is closed after two seconds of silence. Most cuts last longer than that, and some end before it.
    const ms = random.chance(0.2) ? 300 + random.below(1_500) : 3_000 + random.below(3_000);
    note(`cut ${namesOf(from)} ${directions === 'both' ? '<->' : '->'} ${namesOf(to)} for ${ms} ms`);
    const { linksLost } = deployment;
    const heal = router.cut([...between(from, to), ...(directions === 'both' ? between(to, from) : [])]);
    await sleep(ms);
    heal();
    return deployment.linksLost > linksLost;
  };
}

/** The minority keeps a client, which would notice if it went on serving. */
const minority = (members: Machine[], clients: Machine[]): [Machine[], Machine[]] => [
  [...members.slice(0, 1), ...clients.slice(0, 1)],
  [...members.slice(1), ...clients.slice(1)],
];

type Choice = (stage: Stage) => Machine[];

const oneMember: Choice = ({ deployment, random }) => [pick(random, deployment.members)];
const oneCaller: Choice = ({ deployment, random }) => [
  pick(
    random,
    deployment.machines.filter(({ role }) => role === 'client'),
  ),
];

function kill(choose: Choice): Fault {
  return async (stage) => {
    const victims = choose(stage);
    const ms = stage.random.below(4_000);
    stage.note(`kill ${namesOf(victims)} for ${ms} ms`);
    const codes = await Promise.all(victims.map(({ child }) => child?.end('SIGKILL')));
    await sleep(ms);
    for (const victim of victims) stage.deployment.start(victim);
    return codes.every((code) => code === null);
  };
}

function pause(choose: Choice): Fault {
  return async (stage) => {
    const victims = choose(stage);
    const ms = stage.random.chance(0.2) ? 300 + stage.random.below(1_500) : 3_000 + stage.random.below(4_000);
    stage.note(`pause ${namesOf(victims)} for ${ms} ms`);
    const { linksLost } = stage.deployment;
    for (const { child } of victims) child?.signal('SIGSTOP');
    await sleep(ms);
    for (const { child } of victims) child?.signal('SIGCONT');
    return !victims.some(isMember) || stage.deployment.linksLost > linksLost;
  };
}

export const cuts = {
  'cut in both directions': cut('both', minority),
  'cut in one direction': cut('one', minority),
  'cut between two members': cut('both', (members) => [members.slice(0, 1), members.slice(1, 2)]),
} satisfies Record<string, Fault>;

export const outages = {
  'kill of a member': kill(oneMember),
  'kill of all members': kill(({ deployment }) => deployment.members),
  'kill of a client': kill(oneCaller),
  'pause of a member': pause(oneMember),
  'pause of a client': pause(oneCaller),
} satisfies Record<string, Fault>;
