/** Changes of members on simulated machines: callers that die or compete, and an operator who wipes what has left. */
import { CodedError, invariant, messageOf, type NodeId } from '@quorate/core';
import { oneOf } from '../cluster/fault-plan.ts';
import { type StrikeKind, strike } from './machine-strikes.ts';
import type { MachinesRun } from './machines-run.ts';
import type { MemberMachine, SimulatedMachine } from './simulated-machine.ts';

export type Order = readonly string[] | { readonly replace: NodeId };

export interface ChangeCall {
  /** Undefined while it is in flight, and for ever if its process was killed. */
  outcome: 'resolved' | CodedError | undefined;
  readonly isOver: () => boolean;
}

/** No strike gives a name a second disk, because a minority of all names may be a majority of one group. */
const kinds: readonly StrikeKind[] = ['reset', 'one-way', 'partition', 'kill', 'power-failure', 'pause'];
const attemptsMax = 5;

/** Founds a cluster of three with a placed group, and starts two more machines that are not members. */
export async function prepareChanges(run: MachinesRun): Promise<void> {
  await run.heal();
  await run.addPlacedGroup();
  for (const name of ['d', 'e']) {
    run.addSpare(name as NodeId);
    await run.runUntil(() => run.watch.unsettled() === undefined, `${name} did not join`);
  }
}

export function beginChange(run: MachinesRun, { process }: SimulatedMachine, order: Order): ChangeCall {
  invariant(process?.cluster !== undefined, 'the caller runs');
  const call: ChangeCall = {
    outcome: undefined,
    isOver: () => call.outcome !== undefined || !process.isRunning,
  };
  const note = (what: string): void => run.trace.add(run.time.nowMs, `${process.name} ${what}`);
  note(`changes ${JSON.stringify(order)}`);
  const { cluster } = process;
  const changing =
    'replace' in order ? cluster.replace(order.replace) : cluster.reconfigure({ members: order });
  changing.then(
    () => {
      call.outcome = 'resolved';
      note('has changed the members');
      if (!('replace' in order)) run.watch.changeResolved();
    },
    (error: unknown) => {
      if (!process.isRunning) return;
      note(`has not changed the members: ${messageOf(error)}`);
      if (error instanceof CodedError) call.outcome = error;
      else run.violated(`a change has thrown ${messageOf(error)}`);
    },
  );
  return call;
}

/** Repeats the change until it resolves. At that moment the other nodes are wiped, as the manual allows. */
export async function changeAndWipe(run: MachinesRun, members: readonly string[]): Promise<void> {
  for (let attempt = 1; ; attempt++) {
    await run.runUntil(() => run.client.process?.cluster !== undefined, 'the client did not start');
    const call = beginChange(run, run.client, members);
    await run.runUntil(call.isOver, 'the change did not end');
    if (call.outcome === 'resolved') break;
    if (attempt === attemptsMax) throw new Error(`the change keeps failing: ${messageOf(call.outcome)}`);
    await run.runFor(3_000);
  }
  const needed = run.watch.votersInAnyGroup().filter((node) => !members.includes(node));
  if (needed.length > 0)
    throw new Error(`the change has resolved, but a group still has ${needed.join(', ')}`);
  for (const machine of run.members.filter(({ node }) => !members.includes(node.name))) run.wipe(machine);
}

/** The script of a seed. */
export async function playChanges(run: MachinesRun): Promise<void> {
  const { random } = run;
  await prepareChanges(run);
  for (let round = 0; round < 2; round++) {
    const [first, second] = shuffled(run, run.machines) as [SimulatedMachine, SimulatedMachine];
    const replaced = random.chance(0.25) ? await wipeMember(run) : undefined;
    const calls = [beginChange(run, first, replaced ?? someMembers(run))];
    if (replaced === undefined && random.chance(0.5)) {
      await run.runFor(random.next() * oneOf(random, [1, 100]));
      calls.push(beginChange(run, second, someMembers(run)));
    }
    // An undisturbed change takes about 100 ms.
    for (let left = random.below(4); left > 0; left--) {
      await run.runFor(random.next() * oneOf(random, [10, 100]));
      const drawn = random.next();
      if (drawn < 0.5) strike(run, { kind: oneOf(random, kinds) });
      else if (drawn < 0.75) first.end('kill');
      else first.pause(random.next() * 3_000, { isSuspended: false });
    }
    for (const machine of run.machines) machine.start();
    await run.runUntil(() => calls.every((call) => call.isOver()), 'the changes did not end');
    if (replaced === undefined && random.chance(0.5)) await changeAndWipe(run, someMembers(run));
    await run.finish();
  }
}

async function wipeMember(run: MachinesRun): Promise<Order> {
  const name = oneOf(run.random, run.watch.members);
  run.wipe(run.members.find(({ node }) => node.name === name) as MemberMachine);
  await run.heal();
  return { replace: name };
}

function someMembers(run: MachinesRun): readonly string[] {
  const names = shuffled(run, run.members).map(({ node }) => node.name);
  return names.slice(0, oneOf(run.random, [3, 3, 4, 5])).sort();
}

function shuffled<T>({ random }: MachinesRun, items: readonly T[]): T[] {
  const left = [...items];
  return items.flatMap(() => left.splice(random.below(left.length), 1));
}
