/**
 * Fault injection on a running cluster, for tests, benchmarks and drills.
 *
 * `kill` ends a thread in the middle of its work, `pause` stops one as SIGSTOP stops a process, and a partitioned link
 * loses what is sent over it.
 */

import { clientNodeName, nodeActorName } from '@quorate/consensus/format/names';
import type { DiskFaultMessage } from '@quorate/consensus/format/node-message';
import { type ActorSystem, CodedError, type LinkSettings, type NodeId, optionInvalid } from '@quorate/core';
import { inTime, isRecord, optionUnknown } from '@quorate/core/internal';
import type { DiskConditions, DiskOperationKind, FaultErrno } from '@quorate/storage/internal';

/** Faults of one direction of a link. Omitted fields keep their current values. */
export interface LinkFault {
  readonly from: string;
  readonly to: string;
  /** The fraction of messages that are lost, 0 to 1. */
  readonly drop?: number;
  /** The fraction of messages that arrive twice, 0 to 1. */
  readonly duplicate?: number;
  /** The fraction of messages that later ones may overtake, 0 to 1. */
  readonly reorder?: number;
  /** Delay of each message in milliseconds: fixed, or drawn from a range. */
  readonly delayMs?: number | readonly [min: number, max: number];
  /** Drops every message. */
  readonly partitioned?: boolean;
}

const conditionNames = {
  drop: 'dropRate',
  duplicate: 'duplicateRate',
  reorder: 'reorderRate',
  partitioned: 'partitioned',
} as const;

/** @throws CodedError ERR_OPTION_INVALID for an unknown fault */
function conditionsOf({ from, to, delayMs, ...faults }: LinkFault): LinkSettings {
  const conditions: Record<string, unknown> = {};
  for (const [fault, value] of Object.entries(faults)) {
    if (!Object.hasOwn(conditionNames, fault)) {
      throw optionInvalid(`link.${fault}`, value, `${Object.keys(conditionNames).join(', ')}, delayMs`);
    }
    conditions[conditionNames[fault as keyof typeof conditionNames]] = value;
  }
  if (delayMs !== undefined)
    conditions['delayMs'] = typeof delayMs === 'number' ? [delayMs, delayMs] : delayMs;
  return { ...conditions, from, to };
}

export interface FaultsParts {
  readonly system: ActorSystem;
  readonly lifecycle: { readonly nodes: readonly NodeId[] };
  readonly restarts: {
    kill(node: NodeId, endThread: () => Promise<void>): Promise<void>;
    restart(node: NodeId): Promise<void>;
  };
  readonly stopped: AbortSignal;
  readonly startTimeoutMs: number;
  readonly stopTimeoutMs: number;
  /** With addresses: the links from the own nodes to the members in other processes. */
  readonly remoteLinks?:
    | { cut(node: NodeId, more: readonly NodeId[]): Promise<void>; heal(): Promise<void> }
    | undefined;
  /** With addresses: the own nodes and the remote ones. */
  readonly allNodes?: () => readonly NodeId[];
}

/**
 * Injects and removes faults in a running cluster; use it as `cluster.faults`. Its methods throw `ERR_OPTION_INVALID`
 * for a node that does not exist, and in a guest of a shared directory, which runs no nodes.
 *
 * @example
 * ```ts
 * await cluster.faults.kill('b');
 * await cluster.propose({ add: 1 }); // the other two nodes are a majority
 * await cluster.faults.restart('b');
 * ```
 */
export class ClusterFaults {
  readonly #current: () => FaultsParts | undefined;

  constructor(parts: FaultsParts | (() => FaultsParts | undefined)) {
    this.#current = typeof parts === 'function' ? parts : () => parts;
  }

  get #parts(): FaultsParts {
    const parts = this.#current();
    if (parts !== undefined) return parts;
    const line =
      'faults apply to the nodes of this process, and it runs none: call this in the process that runs them';
    throw new CodedError('ERR_OPTION_INVALID', line, { option: 'node' });
  }

  /**
   * Terminates the node's thread immediately. Its memory is lost, but the operating system keeps what it had written.
   * The node stays down until `restart` or `replace`.
   *
   * @throws CodedError `ERR_DISK_FAILED` when the thread has not ended within `stopTimeoutMs` because a call hangs; it
   *   ends when that call returns
   */
  async kill(node: string): Promise<void> {
    const { system, restarts, stopTimeoutMs } = this.#parts;
    const killed = restarts.kill(this.#known(node), () => system.kill(node));
    await inTime(system.local.clock, stopTimeoutMs, killed, () => {
      throw threadHangs(node, stopTimeoutMs);
    });
  }

  /**
   * Restarts a node on its data, in place of the automatic restart, and resolves when it has recovered. A running node
   * is stopped first.
   *
   * There is one exception, so that a listener does not kill a node that has already recovered. For each `node-down`
   * that a listener received within the last hour, one call resolves immediately if the node is working again. The
   * `node-down` that this method causes by stopping a working node does not count.
   *
   * @throws CodedError
   * - `ERR_LOG_CORRUPT`: the node kept its data in memory, and has lost it.
   * - `ERR_DISK_FAILED`: the restart took longer than `startTimeoutMs`. The node still starts when the hung call
   *   returns.
   * - Any error from opening the node's folder.
   */
  async restart(node: string): Promise<void> {
    const { system, restarts, stopped, startTimeoutMs } = this.#parts;
    stopped.throwIfAborted();
    await inTime(system.local.clock, startTimeoutMs, restarts.restart(this.#known(node)), () => {
      throw system.isUp(node) ? diskHangs(node, startTimeoutMs) : threadHangs(node, startTimeoutMs);
    });
  }

  /**
   * Suspends the node's thread and its timers until `resume`, as SIGSTOP suspends a process.
   *
   * @throws CodedError `ERR_ASK_TIMEOUT` when the thread hangs in a call and has not stopped within ten seconds
   */
  async pause(node: string): Promise<void> {
    this.#parts.stopped.throwIfAborted();
    await this.#parts.system.pause(this.#known(node));
  }

  /** Lets a paused node continue. It first handles the timers and messages that have become due. */
  async resume(node: string): Promise<void> {
    await this.#parts.system.resume(this.#known(node));
  }

  /**
   * Cuts the links between nodes of different sets, in both directions. A node that is in no set is cut off from all
   * others. The app's thread still reaches every node.
   *
   * @example
   * ```ts
   * await cluster.faults.partition([['a'], ['b', 'c']]);
   * await cluster.faults.heal();
   * ```
   */
  async partition(groups: readonly (readonly string[])[]): Promise<void> {
    if (!Array.isArray(groups) || !groups.every((group) => Array.isArray(group)))
      throw optionInvalid('groups', groups, "lists of nodes, such as [['a'], ['b', 'c']]");
    const { system, lifecycle, remoteLinks, allNodes } = this.#parts;
    const own = lifecycle.nodes;
    const all = allNodes?.() ?? own;
    for (const node of groups.flat()) this.#known(node, all);
    for (const from of own) {
      const apart = all.filter(
        (to) => to !== from && !groups.some((group) => group.includes(from) && group.includes(to)),
      );
      for (const to of apart) if (own.includes(to)) await system.setLink({ from, to, partitioned: true });
      await remoteLinks?.cut(
        from,
        apart.filter((to) => !own.includes(to)),
      );
    }
  }

  /**
   * Sets the faults of one direction of a link. The app's own thread is called `app`.
   *
   * @example
   * ```ts
   * await cluster.faults.link({ from: 'a', to: 'b', drop: 0.1, delayMs: [5, 20] });
   * ```
   */
  async link(fault: LinkFault): Promise<void> {
    if (typeof fault !== 'object' || fault === null)
      throw optionInvalid('link', fault, "an object such as { from: 'a', to: 'b', partitioned: true }");
    if (fault.from !== clientNodeName) this.#known(fault.from);
    if (fault.to !== clientNodeName) this.#known(fault.to);
    await this.#parts.system.setLink(conditionsOf(fault));
  }

  /**
   * Sets the faults of the node's disk. Faults that are omitted are removed.
   *
   * @example
   * ```ts
   * cluster.faults.disk('b', { fail: { errno: 'EIO', on: ['datasync'] } });
   * ```
   */
  disk(node: string, conditions: DiskConditions): void {
    checkDiskConditions(conditions);
    const message: DiskFaultMessage = { type: 'disk-conditions', conditions };
    this.#parts.system.local.ref(`${this.#known(node)}/${nodeActorName}`).tell(message);
  }

  /**
   * Removes the faults of all links and disks, and resumes paused nodes. Killed nodes stay down. This call, `link` and
   * `partition` wait at most ten seconds for a thread that hangs; a `warning` then names the node, and the change
   * reaches it when it continues.
   */
  async heal(): Promise<void> {
    const { system, lifecycle } = this.#parts;
    for (const node of lifecycle.nodes) if (system.isPaused(node)) await system.resume(node);
    await system.heal();
    await this.#parts.remoteLinks?.heal();
    for (const node of lifecycle.nodes) if (system.isUp(node)) this.disk(node, {});
  }

  #known(node: string, nodes = this.#parts.lifecycle.nodes): NodeId {
    const known = nodes.find((name) => name === node);
    if (known !== undefined) return known;
    throw optionInvalid('node', node, nodes.join(', '));
  }
}

function threadHangs(node: string, limitMs: number): CodedError {
  const line = `the thread of node ${node} has not ended within ${limitMs} ms: a call of its disk, its state machine or one of its tasks hangs`;
  return new CodedError('ERR_DISK_FAILED', line, { node });
}

function diskHangs(node: string, limitMs: number): CodedError {
  const why =
    'a call of the disk hangs, the log is long, or the import, create() or restore() of the state machine does not end';
  const line = `node ${node} has not opened its disk within ${limitMs} ms: ${why}`;
  return new CodedError('ERR_DISK_FAILED', line, { node });
}

const operations: readonly string[] = Object.keys({
  open: true,
  create: true,
  read: true,
  write: true,
  datasync: true,
  size: true,
  truncate: true,
  close: true,
  list: true,
  'make-directory': true,
  rename: true,
  remove: true,
  'sync-directory': true,
} satisfies Record<DiskOperationKind, true>);
const errnos: readonly string[] = Object.keys({
  EIO: true,
  ENOSPC: true,
  EROFS: true,
} satisfies Record<FaultErrno, true>);

interface Field {
  readonly isAllowed: (value: unknown) => boolean;
  readonly allowed: string;
}

const areOperations: Field = {
  isAllowed: (value) => Array.isArray(value) && value.every((kind) => operations.includes(kind)),
  allowed: `a list of ${operations.join(', ')}`,
};
const failFields: Readonly<Record<keyof NonNullable<DiskConditions['fail']>, Field>> = {
  errno: { isAllowed: (value) => errnos.includes(value as string), allowed: errnos.join(', ') },
  on: areOperations,
  rate: { isAllowed: (value) => isNumberIn(value, 0, 1), allowed: 'a number from 0 to 1' },
  times: { isAllowed: (value) => isNumberIn(value, 0, Number.POSITIVE_INFINITY), allowed: 'a number >= 0' },
};
const fields: Readonly<Record<keyof DiskConditions, Field>> = {
  fail: { isAllowed: isRecord, allowed: `{ ${Object.keys(failFields).join(', ')} }` },
  hang: {
    isAllowed: (value) => value === true || areOperations.isAllowed(value),
    allowed: `true, or ${areOperations.allowed}`,
  },
  delayMs: {
    isAllowed: (value) => isNumberIn(value, 0, 2 ** 31 - 1),
    allowed: 'a number of milliseconds >= 0',
  },
};

/** Checked here because a node could not report an invalid message to the app. @throws CodedError ERR_OPTION_INVALID */
export function checkDiskConditions(conditions: DiskConditions): void {
  checkFields('disk', conditions, fields);
  if (conditions.fail === undefined) return;
  checkFields('disk.fail', conditions.fail, failFields);
  if (conditions.fail.errno === undefined)
    throw optionInvalid('disk.fail.errno', undefined, failFields.errno.allowed);
}

function checkFields(path: string, given: object, known: Readonly<Record<string, Field>>): void {
  const names = Object.keys(known).join(', ');
  if (!isRecord(given)) throw optionInvalid(path, given, `{ ${names} }`);
  for (const [name, value] of Object.entries(given)) {
    const field = Object.hasOwn(known, name) ? known[name] : undefined;
    if (field === undefined) throw optionUnknown(`${path}.${name}`, names);
    if (value !== undefined && !field.isAllowed(value))
      throw optionInvalid(`${path}.${name}`, value, field.allowed);
  }
}

function isNumberIn(value: unknown, min: number, max: number): boolean {
  return typeof value === 'number' && value >= min && value <= max;
}
