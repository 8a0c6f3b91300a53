/** Verbs that change the epoch: other members, another algorithm, a member on a new disk. */

import { CodedError, invariant, type NodeId } from '@quorate/core';
import { algorithmSource } from '../../algorithms.ts';
import { SimulatedDisk } from '../../cluster/simulated-disk.ts';
import type { ScenarioRunner } from '../scenario-runner.ts';
import { durationMs, type Verb, verb, wholeNumber } from '../verb.ts';

export interface Change {
  readonly algorithm?: string;
  readonly members?: readonly NodeId[];
  /** A member that begins anew on a blank disk. */
  readonly renewed?: readonly NodeId[];
  readonly leaversStay?: true;
}

const timeoutMsDefault = 10_000;

/**
 * Does what `Cluster.reconfigure` and `Cluster.replace` do: starts the new nodes, asks the leader, stops those that
 * left.
 */
export async function carryOut(runner: ScenarioRunner, what: Change, timeoutMs: number): Promise<number> {
  const { cluster } = runner;
  const client = await runner.client(runner.speaker);
  const endMs = runner.time.nowMs + timeoutMs;
  await client.leaderIn(0, endMs);
  const present = client.epoch;
  invariant(present !== undefined, 'who knows a leader knows its epoch');
  const { epoch: number, algorithm, members } = present;
  const next = { algorithm, members, acceptQuorum: undefined, renewed: [], ...what };
  for (const name of new Set([...next.members, ...next.renewed])) {
    const isNew = !cluster.members.includes(name) || next.renewed.includes(name);
    if (isNew) cluster.admit(name, { number, algorithm, members, acceptQuorum: undefined });
  }
  const { leaversStay, ...change } = next;
  const epoch = await client.reconfigure(
    { ...change, fromEpoch: number },
    { timeoutMs: endMs - runner.time.nowMs },
  );
  await client.establishedIn(epoch, endMs);
  const leavers = cluster.members.filter((name) => !next.members.includes(name));
  if (leaversStay !== true) for (const leaver of leavers) cluster.dismiss(leaver);
  return epoch;
}

async function change(runner: ScenarioRunner, what: Change, timeoutMs = timeoutMsDefault): Promise<void> {
  const [renewed] = what.renewed ?? [];
  const to = what.algorithm ?? (renewed === undefined ? what.members?.join(' ') : `${renewed} on a new disk`);
  try {
    runner.say(`epoch ${await carryOut(runner, what, timeoutMs)}: ${to}`);
  } catch (error) {
    if (!(error instanceof CodedError)) throw error;
    runner.say(`change to ${to} -> ${error.code}`);
  }
}

/** A member that is down gets a blank disk, and is readmitted. */
function replace(runner: ScenarioRunner, name: string, timeoutMs = timeoutMsDefault): Promise<void> {
  const node = runner.node(name);
  node.insertDisk(new SimulatedDisk());
  runner.stopped.delete(node.name);
  return runner.finish(change(runner, { renewed: [node.name] }, timeoutMs));
}

const sorted = (names: string): readonly NodeId[] => names.split(' ').sort() as NodeId[];

export const epochVerbs: readonly Verb[] = [
  verb('change members to NODES', (runner, { NODES }) =>
    runner.finish(change(runner, { members: sorted(NODES) })),
  ),
  verb('change members to NODES within TIME', (runner, { NODES, TIME }) =>
    runner.finish(change(runner, { members: sorted(NODES) }, durationMs(TIME))),
  ),
  /** Nodes that are no longer members run on, as if they did not know. */
  verb('change members to NODES while leavers stay', (runner, { NODES }) =>
    runner.finish(change(runner, { members: sorted(NODES), leaversStay: true })),
  ),
  /** Does not wait for the end of the change. */
  verb('begin change members to NODES within TIME', (runner, { NODES, TIME }) => {
    runner.begin(change(runner, { members: sorted(NODES) }, durationMs(TIME)));
  }),
  verb('change algorithm to ALGORITHM', (runner, { ALGORITHM }) =>
    runner.finish(change(runner, { algorithm: algorithmSource('algorithm', ALGORITHM) })),
  ),
  verb('replace NODE', (runner, { NODE }) => replace(runner, NODE)),
  verb('replace NODE within TIME', (runner, { NODE, TIME }) => replace(runner, NODE, durationMs(TIME))),
  /** Waits for changes that were begun; nodes that are no longer members have stopped by then. */
  verb('await changes', (runner) => runner.awaitBegun()),
  verb('expect NODE is in epoch NUMBER within TIME', (runner, { NODE, NUMBER, TIME }) => {
    const isThere = (): boolean => runner.node(NODE).opened?.replica.status().epoch === wholeNumber(NUMBER);
    return runner.until(isThere, durationMs(TIME), `${NODE} is in epoch ${NUMBER}`);
  }),
  /** No node serves an epoch any more that it has left. */
  verb('expect earlier epochs rest within TIME', (runner, { TIME }) => {
    const serving = (): readonly NodeId[] =>
      runner.cluster.nodes
        .filter(({ opened }) => (opened?.replica.runs.length ?? 1) > 1)
        .map(({ name }) => name);
    return runner.until(() => serving().length === 0, durationMs(TIME), 'earlier epochs rest');
  }),
];
