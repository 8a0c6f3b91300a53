/** Moves the leaders of all groups off one member, and spreads them over the others. */

import { type CallOptions, callTimeoutMsDefault } from '@quorate/consensus/client/waiting-call';
import { describeGroup } from '@quorate/consensus/format/names';
import { CodedError, messageOf, type NodeId, optionInvalid } from '@quorate/core';
import { abortedBy, mapSettled, pause } from '@quorate/core/internal';
import type { App } from './app/app.ts';
import type { HostView } from './app/host.ts';
import { fastAmong } from './format/fast-members.ts';
import { answersIn, NodeQuestions } from './monitoring/node-questions.ts';
import { type Lag, LagWatch, type TimedRoles } from './monitoring/replica-lag.ts';

type Answers = ReadonlyMap<NodeId, TimedRoles>;

const attemptsMax = 3;
const groupsAtOnce = 64;
const answerMsMax = 3_000;
/** A follower that keeps up has applied within so many heartbeats what its leader had. */
const catchUpHeartbeats = 3;

/**
 * Resolves when `name` itself reports that it leads no group, with the number of groups that each other member has taken.
 * @throws CodedError ERR_OPTION_INVALID, ERR_NO_QUORUM, ERR_ABORTED
 */
export async function transferAway(
  { app, host }: { readonly app: App; readonly host: () => HostView },
  name: string,
  options: CallOptions,
): Promise<ReadonlyMap<string, number>> {
  const { clock, clients, connection } = app;
  const { nodes } = host().nodes;
  const node = nodes.find((one) => one === name);
  if (node === undefined) throw optionInvalid('node', name, nodes.join(', '));
  const deadlineMs = clock.nowMs() + (options.timeoutMs ?? Number.POSITIVE_INFINITY);
  const leftMs = (): number => Math.max(1, Math.min(callTimeoutMsDefault, deadlineMs - clock.nowMs()));
  const questions = new NodeQuestions(app, host);
  const ask = async (): Promise<Answers> => {
    const all = await questions.rolesOfAll(Math.min(answerMsMax, Math.ceil(leftMs() / 3)));
    if (options.signal?.aborted) throw abortedBy(options.signal);
    const own = all.get(node) ?? 'has left the cluster';
    if (typeof own === 'string')
      throw new CodedError('ERR_NO_QUORUM', `node ${node} ${own}, so it is unknown which groups it leads`);
    return answersIn(all);
  };
  await connection.named.refresh({ ...options, timeoutMs: leftMs() });
  const targets = new Map<number, NodeId>();
  const obstacles = new Map<number, string>();
  for (let attempt = 0; ; attempt++) {
    const before = await ask();
    const led = before.get(node)?.leading.map(([group]) => group) ?? [];
    const [first] = led;
    if (first === undefined) return countsOf(targets.values());
    const catchUpMs = catchUpHeartbeats * host().tuning.heartbeatMs;
    if (attempt === attemptsMax || clock.nowMs() + catchUpMs >= deadlineMs) {
      const group = describeGroup(connection.named.nameOf(first) ?? first);
      const cause = obstacles.get(first) ?? 'the time is up';
      const more = led.length > 1 ? `, and ${led.length - 1} more` : '';
      throw new CodedError('ERR_NO_QUORUM', `node ${node} still leads ${group} (${cause})${more}`);
    }
    const watch = new LagWatch(before);
    await pause(clock, catchUpMs);
    const answers = await ask();
    for (const [one, roles] of answers) watch.update(one, roles);
    const lag = watch.lag(clock.nowMs(), host().tuning.heartbeatMs);
    await mapSettled(answers.get(node)?.leading ?? [], groupsAtOnce, async ([group, , , , members], at) => {
      const others = [...answers].filter(([one]) => one !== node && (members?.includes(one) ?? true));
      const successors = successorsIn(group, new Map(others), lag);
      const to = successors[(at + attempt) % successors.length];
      if (to === undefined) return void obstacles.set(group, 'no other member of it is fit to lead');
      targets.set(group, to);
      await clients
        .of(group)
        .transfer(to, { ...options, timeoutMs: leftMs() })
        .catch((error: unknown) => obstacles.set(group, messageOf(error)));
    });
  }
}

/** The voters that keep up. A slow or distant one is taken only if there is no other. */
function successorsIn(group: number, others: Answers, lag: Lag): readonly NodeId[] {
  const fit = [...others].filter(
    ([node, { voting, hasUnfitDisk }]) =>
      voting.includes(group) && !hasUnfitDisk && !lag.get(node)?.has(group),
  );
  return fastAmong(
    fit.map(([node]) => node),
    (node) => others.get(node)?.quorumRoundTripMs,
  );
}

function countsOf(nodes: Iterable<NodeId>): ReadonlyMap<string, number> {
  const counts = new Map<string, number>();
  for (const node of [...nodes].sort()) counts.set(node, (counts.get(node) ?? 0) + 1);
  return counts;
}
