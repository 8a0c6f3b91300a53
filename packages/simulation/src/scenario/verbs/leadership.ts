/** Verbs about who leads: they decide elections, and check them. */
import { CodedError, type NodeId } from '@quorate/core';
import { ScenarioFailure, type ScenarioRunner } from '../scenario-runner.ts';
import { durationMs, type Verb, verb, wholeNumber } from '../verb.ts';

/** How long an election that is steered may take. */
const electionMsMax = 10_000;
/** How long followers get to hear of the new leader before their timers go on. */
const newsMs = 20;

/** Cuts the leader off from all others until it steps down. */
async function depose(runner: ScenarioRunner, leader: NodeId): Promise<void> {
  const { network, members } = runner.cluster;
  const links = members
    .filter((other) => other !== leader)
    .flatMap((other) => [[leader, other] as const, [other, leader] as const])
    .filter(([from, to]) => !network.isCut(from, to));
  for (const [from, to] of links) network.setCut(from, to, true);
  const { still } = runner;
  const before = new Set(still);
  for (const member of members) if (member !== leader) still.add(member);
  still.delete(leader);
  const leads = (): boolean => runner.node(leader).opened?.replica.status().role === 'leader';
  await runner.until(() => !leads(), electionMsMax, `${leader} steps down`);
  for (const [from, to] of links) network.setCut(from, to, false);
  still.clear();
  for (const node of before) still.add(node);
}

/** Cuts clients off from the leader until the next leader has its whole log: otherwise that could not win. */
async function catchUp(runner: ScenarioRunner, leader: NodeId, name: NodeId): Promise<void> {
  const lastIndexOf = (node: NodeId): number => {
    const { opened } = runner.node(node);
    return opened === undefined ? -1 : opened.protocol.status(opened.protocolState).lastIndex;
  };
  const isEven = (): boolean => lastIndexOf(name) >= lastIndexOf(leader);
  const { network } = runner.cluster;
  if (network.isCut(leader, name)) return;
  for (const client of runner.clients.keys()) network.setCut(client, leader, true);
  await runner.until(isEven, electionMsMax, `${name} has all that ${leader} has`);
}

/** Lets only the timers of `name` run until it leads and the others know that. */
async function lead(runner: ScenarioRunner, name: string): Promise<void> {
  const leader = runner.cluster.leader();
  if (leader !== undefined && leader !== name && !runner.node(leader).isPaused) {
    await catchUp(runner, leader, runner.node(name).name);
    await depose(runner, leader);
    for (const client of runner.clients.keys()) runner.cluster.network.setCut(client, leader, false);
  }
  const { still } = runner;
  const before = new Set(still);
  for (const node of runner.cluster.nodes) if (node.name !== name) still.add(node.name);
  still.delete(runner.node(name).name);
  await runner.until(() => runner.leads(name), electionMsMax, `${name} leads`);
  await runner.run(newsMs);
  still.clear();
  for (const node of before) if (node !== name) still.add(node);
  runner.say(`${name} leads`);
}

/** Asks for a leadership transfer, and shows its outcome. */
async function transfer(runner: ScenarioRunner, to: NodeId, timeoutMs: number): Promise<void> {
  const { speaker } = runner;
  const client = await runner.client(speaker);
  try {
    await client.transfer(to, { timeoutMs });
    runner.say(`client ${speaker}: transfer to ${to} -> ok`);
  } catch (error) {
    if (!(error instanceof CodedError)) throw error;
    runner.say(`client ${speaker}: transfer to ${to} -> ${error.code}`);
  }
}

export const leadershipVerbs: readonly Verb[] = [
  verb('lead NODE', (runner, { NODE }) => lead(runner, NODE)),
  verb('transfer to NODE within TIME', (runner, { NODE, TIME }) =>
    runner.finish(transfer(runner, runner.node(NODE).name, durationMs(TIME))),
  ),
  /** Does not wait for the outcome. */
  verb('begin transfer to NODE within TIME', (runner, { NODE, TIME }) => {
    runner.begin(transfer(runner, runner.node(NODE).name, durationMs(TIME)));
  }),
  /** These nodes begin no election and send no heartbeats, but still answer. */
  verb('hold timers of NODES', (runner, { NODES }) => {
    for (const { name } of runner.nodes(NODES)) runner.still.add(name);
  }),
  verb('free timers of NODES', (runner, { NODES }) => {
    for (const { name } of runner.nodes(NODES)) runner.still.delete(name);
  }),
  verb('expect NODE leads', (runner, { NODE }) => {
    if (!runner.leads(NODE)) throw new ScenarioFailure(`${runner.cluster.leader() ?? 'nobody'} leads`);
  }),
  verb('expect NODE does not lead', (runner, { NODE }) => {
    const role = runner.node(NODE).opened?.replica.status().role;
    if (role === 'leader') throw new ScenarioFailure(`${NODE} leads`);
  }),
  verb('expect nobody leads', (runner) => {
    const leader = runner.cluster.leader();
    if (leader !== undefined) throw new ScenarioFailure(`${leader} leads`);
  }),
  verb('expect NODE steps down within TIME', (runner, { NODE, TIME }) => {
    const isDown = (): boolean => runner.node(NODE).opened?.replica.status().role !== 'leader';
    return runner.until(isDown, durationMs(TIME), `${NODE} steps down`);
  }),
  verb('expect one of NODES leads within TIME', (runner, { NODES, TIME }) => {
    const names = runner.nodes(NODES).map(({ name }) => name as string);
    const leads = (): boolean => names.includes(runner.cluster.leader() ?? '');
    return runner.until(leads, durationMs(TIME), `one of ${NODES} leads`);
  }),
  /** The expectations below count new leaders and reigns from here on. */
  verb('watch elections', (runner) => {
    runner.seen = { leaders: runner.watch.of().leaders.length, reigns: runner.watch.of().reigns.size };
  }),
  verb('expect at most NUMBER new leaders', (runner, { NUMBER }) => {
    const count = runner.watch.of().leaders.length - runner.seen.leaders;
    if (count > wholeNumber(NUMBER)) throw new ScenarioFailure(`there were ${count} new leaders`);
  }),
  verb('expect at most NUMBER new reigns', (runner, { NUMBER }) => {
    const count = runner.watch.of().reigns.size - runner.seen.reigns;
    if (count > wholeNumber(NUMBER)) throw new ScenarioFailure(`there were ${count} new reigns`);
  }),
];
