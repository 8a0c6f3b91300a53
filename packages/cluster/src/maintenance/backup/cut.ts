/**
 * The cut: a position in each group, such that all groups stood there at one moment.
 *
 * The leaders note their applied indexes. When all have, a linearizable read of each group shows whether it has gone on
 * since. If none has, then at the moment between the last note and the first read each group had committed all that was
 * noted, and no client had seen more of any. So the cut is safe with any leader and any clocks. That leaders hold
 * new commands meanwhile only lets it succeed under load.
 */

import { isKey } from '@quorate/consensus/algorithm';
import type { Client } from '@quorate/consensus/client/client';
import { describeGroup } from '@quorate/consensus/format/names';
import { CodedError, hasCode, type NodeId } from '@quorate/core';
import { inTime } from '@quorate/core/internal';
import {
  decodeTaken,
  holdMsMax,
  indexesSchema,
  type TakenGroup,
  tryAgain,
} from '../../format/backup-message.ts';
import type { AdminOperation } from '../../groups/admin-operation.ts';
import type { NamedGroups } from '../../groups/named-groups.ts';
import { type Attempt, type AttemptParts, slowAnswerMsMax } from './attempt.ts';

export interface CutParts extends AttemptParts {
  readonly client: (group: number) => Client;
  readonly named: NamedGroups;
  /** How many numbered groups there are. */
  readonly groups: number;
  /** The nodes of the cluster, up or down. */
  readonly nodes: () => readonly NodeId[];
}

export interface CutGroup extends TakenGroup {
  /** Has its snapshot. */
  readonly node: NodeId;
}

export interface Cut {
  /** By ascending number. */
  readonly groups: readonly CutGroup[];
  /** Of group 0. */
  readonly members: readonly NodeId[];
}

/** How long an attempt waits for the groups to have leaders. */
const leadersMsMax = 3_000;

/** @throws CodedError ERR_CONFLICT, and the errors of calls, when another attempt may succeed */
export async function takeCut(parts: CutParts, attempt: Attempt, operation: AdminOperation): Promise<Cut> {
  const { signal } = operation;
  const indexOf = (group: number, timeoutMs: number): Promise<number> =>
    parts
      .client(group)
      .barrier({ timeoutMs, signal })
      .catch((error: unknown) => {
        throw inGroup(parts.named.nameOf(group) ?? group, error);
      });
  await indexOf(0, leadersMsMax);
  const named = await namedGroups(parts, operation);
  const numbers = [...Array.from({ length: parts.groups }, (_, group) => group), ...named];
  await attempt.begin(parts.nodes());
  // No leader holds anything while another group could not answer anyway.
  await Promise.all(numbers.map((group) => indexOf(group, leadersMsMax + numbers.length)));

  const led = [...byLeader(parts, numbers)];
  const noted = await Promise.all(
    led.map(async ([node, groups]) => {
      const indexes = indexesSchema(await attempt.ask(node, ['hold', groups], 2 * holdMsMax), 'indexes');
      return groups.map((group, at) => ({ group, index: indexes[at] }));
    }),
  );
  await Promise.all(
    noted.flat().map(async ({ group, index }) => {
      if ((await indexOf(group, holdMsMax + numbers.length)) !== index)
        throw tryAgain(
          `${describeGroup(parts.named.nameOf(group) ?? group)} advanced after its position was recorded`,
        );
    }),
  );
  const taken = await Promise.all(
    led.map(async ([node]) =>
      decodeTaken(await attempt.ask(node, ['take'], slowAnswerMsMax)).map((group) => ({ ...group, node })),
    ),
  );

  const groups = taken.flat().sort((one, other) => one.number - other.number);
  if (parts.named.algorithms?.isNetworked === true) groups.forEach(requireNoUrl);
  const [first] = groups;
  if (first?.catalog.join() !== named.join()) throw tryAgain('a group was created or removed');
  const { members } = first.epoch;
  if (!members.every((node) => attempt.wasAsked(node))) throw tryAgain('a node has joined');
  return { groups, members };
}

/** A restore loads the protocol that a backup names. */
function requireNoUrl({ node, number, epoch }: CutGroup): void {
  if (isKey(epoch.algorithm)) return;
  const line = `${node} names a URL as the algorithm of ${describeGroup(number)}, which a cluster on several machines never has`;
  throw new CodedError('ERR_NOT_ALLOWED', line, { node, group: number });
}

async function namedGroups(
  { named, clock }: CutParts,
  operation: AdminOperation,
): Promise<readonly number[]> {
  try {
    return await inTime(clock, slowAnswerMsMax, named.requireAll(operation), () => {
      throw tryAgain('the named groups could not be listed in time');
    });
  } catch (error) {
    if (!hasCode(error, 'ERR_MODULE_INVALID')) throw error;
    const { names, advice } = (error as CodedError).details;
    if (!Array.isArray(names) || advice === undefined) throw error;
    const line = `a backup needs every group, and this process has no state machine for ${names.join(', ')}: ${advice}`;
    throw new CodedError('ERR_MODULE_INVALID', line, { names });
  }
}

function byLeader({ client }: CutParts, groups: readonly number[]): ReadonlyMap<NodeId, readonly number[]> {
  const led = new Map<NodeId, number[]>();
  for (const group of groups) {
    const { leader } = client(group);
    if (leader === undefined) throw tryAgain(`${describeGroup(group)} has no leader`);
    if (!led.has(leader)) led.set(leader, []);
    led.get(leader)?.push(group);
  }
  return led;
}

function inGroup(group: string | number, error: unknown): unknown {
  if (!(error instanceof CodedError)) return error;
  return new CodedError(error.code, `${describeGroup(group)}: ${error.message}`, error.details, {
    cause: error,
  });
}
