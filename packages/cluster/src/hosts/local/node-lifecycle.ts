/**
 * The lifecycle of the nodes, as the app's thread sees it. All starts and stops of nodes go through here.
 *
 * The app may restart a node while an admin operation changes the cluster. The operation holds the nodes that it works
 * on, and a restart waits until it lets go of them. The cluster's record names a node before the node has a folder, so
 * that a crash at any point leaves nothing that a later start would misunderstand.
 */
import { type ActorSystem, CodedError, type ErrorCode, hasCode, messageOf, type NodeId } from '@quorate/core';
import { errorToData, failureIn, mapSettled } from '@quorate/core/internal';
import { type AdminOperation, blankMember } from '../../groups/admin-operation.ts';
import { ownNodesOf, setFolderAside } from '../../membership/cluster-directory.ts';
import type { ClusterRecord, ClusterStorage } from '../../membership/cluster-record.ts';
import { withoutKeys } from '../../membership/cluster-record.ts';
import type { Failure, Nodes } from '../../membership/nodes.ts';

export interface NodeLifecycleParts {
  readonly system: Pick<ActorSystem, 'nodes' | 'isUp' | 'kill' | 'restart' | 'addNode' | 'removeNode'>;
  readonly record: ClusterRecord;
  /** Undefined when the nodes keep their data in memory. */
  readonly storage: ClusterStorage | undefined;
  /** Opens the replicas of a node whose thread is up. Resolves when the node's disk is in the record. */
  readonly openReplicas: (node: NodeId) => Promise<void>;
  /** Called when a node has left the cluster. */
  readonly nodeRemoved: (node: NodeId) => void;
  readonly warn: (message: string) => void;
}

interface NodeState {
  /** Why its thread ended last. */
  endedOf: string | undefined;
  /** The latest opening of its replicas; the results of earlier ones are ignored. */
  opening: Promise<void> | undefined;
  /** Whether its replicas have opened since its thread was started. */
  isOpen: boolean;
  /** Why its replicas could not be opened. */
  failure: Failure | undefined;
  /** Set while its thread is being started or removed; nothing else changes the thread meanwhile. */
  changingThread: Promise<unknown> | undefined;
  removing: Promise<void> | undefined;
  /** The start in progress, which ends when the replicas are open. Later callers wait for the same one. */
  starting: Promise<void> | undefined;
  /** One promise for each operation that holds the node; it resolves when the operation lets go. */
  readonly holds: Set<Promise<void>>;
}

/** Starts and stops the nodes of a cluster. */
export class NodeLifecycle implements Nodes {
  readonly #parts: NodeLifecycleParts;
  readonly #states = new Map<NodeId, NodeState>();
  #isClosed = false;

  constructor(parts: NodeLifecycleParts) {
    this.#parts = parts;
  }

  // --- state --------------------------------------------------------------------------------------

  get nodes(): readonly NodeId[] {
    return ownNodesOf(this.#parts.record.identity);
  }

  isUp(node: NodeId): boolean {
    return this.#parts.system.isUp(node);
  }

  isOpen(node: NodeId): boolean {
    return this.isUp(node) && this.#states.get(node)?.isOpen === true;
  }

  isServing(node: NodeId): boolean {
    const isComing = this.#states.get(node)?.starting !== undefined;
    return (this.isUp(node) || isComing) && this.failureOf(node) === undefined;
  }

  /** Whether the node's thread is being started or removed, so that its latest report may be out of date. */
  isBeginning(node: NodeId): boolean {
    return this.#states.get(node)?.changingThread !== undefined;
  }

  /** Resolves when the node's thread is not being started or removed any more. */
  async threadChanged(node: NodeId): Promise<void> {
    await this.#states.get(node)?.changingThread;
  }

  failureOf(node: NodeId): Failure | undefined {
    return this.#states.get(node)?.failure;
  }

  async hasLostData(node: NodeId): Promise<boolean> {
    const { storage } = this.#parts;
    const code = this.failureOf(node)?.code;
    if (storage === undefined) return !this.isUp(node) || code !== undefined;
    if (code !== 'ERR_LOG_CORRUPT') return code === 'ERR_DISK_FAILED' || code === 'ERR_FOREIGN_DATA';
    // A blank disk and a damaged log give the same error, but the files beside a damaged log may be intact.
    const names = await storage.fileSystem.list(`${storage.directory}/${node}`).catch((): string[] => []);
    return !names.includes('services');
  }

  noteEnd(node: NodeId, reason: string): void {
    this.#stateOf(node).endedOf = reason;
  }

  outageOf(node: NodeId): string | undefined {
    const failure = this.failureOf(node);
    if (this.isUp(node)) return failure && `has failed (${failure.code}: ${failure.message})`;
    const reason = this.#states.get(node)?.endedOf;
    return reason === undefined ? 'is down' : `is down (${reason})`;
  }

  // --- calls of the app ---------------------------------------------------------------------------

  /** Opens the replicas of a node whose thread is up. */
  open(node: NodeId): Promise<void> {
    return this.#join(node, () => this.#open(node));
  }

  /**
   * Restarts the node on its data; resolves when its replicas are open. Joins a start that is in progress, and waits for
   * an operation that holds the node.
   * @throws CodedError `ERR_LOG_CORRUPT` when its data was in memory; `ERR_STOPPED` when the operation has removed the
   * node
   */
  async restart(node: NodeId): Promise<void> {
    if (this.#parts.storage === undefined) {
      const line = `${node} kept its data in memory and has lost it: a blank member may not vote; replace() readmits it`;
      throw new CodedError('ERR_LOG_CORRUPT', line, { node });
    }
    const state = this.#stateOf(node);
    while (true) {
      if (state.holds.size > 0) {
        await Promise.all(state.holds);
        if (!this.nodes.includes(node))
          throw new CodedError('ERR_STOPPED', `node ${node} has left the cluster`, { node });
        if (this.isOpen(node)) return;
      }
      try {
        return await this.#start(node);
      } catch (error) {
        // An operation stopped the node meanwhile, and decides whether it runs.
        if (state.holds.size === 0) throw error;
      }
    }
  }

  // --- steps of admin operations ------------------------------------------------------------------

  async admit(joiners: readonly NodeId[], operation: AdminOperation): Promise<void> {
    if (joiners.length === 0) return;
    const { system, record, warn } = this.#parts;
    await record.checkJoiners(joiners);
    operation.check();
    await record.change((identity) => ({ ...identity, joining: [...identity.joining, ...joiners] }));
    const add = async (node: NodeId): Promise<void> => {
      // Its thread may still be ending, if the node was removed before.
      await this.#stateOf(node).changingThread;
      operation.check();
      await this.#changeThread(node, () => system.addNode(node));
      operation.check();
      await this.open(node).catch((error) => {
        throw hasCode(error, 'ERR_LOG_CORRUPT') ? damagedJoinerError(node, error) : error;
      });
    };
    const late = (): CodedError =>
      new CodedError(
        'ERR_NO_QUORUM',
        `the new nodes (${joiners.join(', ')}) were not all ready before the deadline: check for a slow or hung disk, or allow more time`,
        {},
      );
    try {
      const outcomes = await operation.wait(
        () => this.#holding(joiners, () => mapSettled(joiners, joiners.length, add)),
        late,
      );
      const failure = failureIn(outcomes);
      if (failure !== undefined) throw failure.reason;
    } catch (error) {
      await operation.undo(error, () => this.dismiss(joiners), warn);
    }
  }

  async dismiss(joiners: readonly NodeId[]): Promise<void> {
    await this.#holding(joiners, async () => {
      await this.remove(joiners);
      await this.#parts.record.change((identity) => ({
        ...identity,
        joining: identity.joining.filter((node) => !joiners.includes(node)),
        disks: withoutKeys(identity.disks ?? {}, joiners),
      }));
    });
  }

  async remove(nodes: readonly NodeId[]): Promise<void> {
    const { system, nodeRemoved } = this.#parts;
    const removeOne = async (node: NodeId): Promise<void> => {
      if (system.nodes.includes(node)) await this.#changeThread(node, () => system.removeNode(node));
      nodeRemoved(node);
    };
    await Promise.all(
      nodes.map((node) => {
        const state = this.#stateOf(node);
        // A node whose disk hangs may still be ending from an earlier removal.
        state.removing ??= this.#holding([node], () => removeOne(node)).finally(() => {
          state.removing = undefined;
        });
        return state.removing;
      }),
    );
  }

  /**
   * Restarts a member blank and without a vote. Until its folder is renamed, a failure leaves it on its old data. After
   * that the record lists it as joining, and {@link resumeBlank} can continue.
   * @param requireOthers rejects if the others need what the member holds; called when the member is down
   */
  startBlank(node: NodeId, operation: AdminOperation, requireOthers: () => Promise<void>): Promise<void> {
    return this.#holding([node], async () => {
      await this.#end(node, operation);
      try {
        await requireOthers();
        operation.check();
        operation.wiped();
        await this.#setAside(node);
      } catch (error) {
        await operation.undo(error, () => this.#restartOnOldData(node), this.#parts.warn);
      }
      try {
        await operation.wait(
          () => this.#start(node),
          () =>
            new CodedError('ERR_NO_QUORUM', `${node} did not open its new disk in time: ${blankMember}`, {
              node,
            }),
        );
      } catch (error) {
        operation.check();
        const { code, message } = errorToData(error);
        // ERR_STOPPED would tell the caller that the cluster has stopped.
        const said = code === 'ERR_STOPPED' ? 'ERR_NO_QUORUM' : (code as ErrorCode);
        throw new CodedError(said, `${message}: ${blankMember}`, { node }, { cause: error });
      }
    });
  }

  /**
   * Continues an earlier {@link startBlank} on the new disk. The node may have a vote there by now, so the disk is kept
   * as long as it can be opened.
   * @param hasFailed whether a replica of the open node has stopped permanently
   * @returns whether there was a new disk to continue on
   */
  async resumeBlank(node: NodeId, operation: AdminOperation, hasFailed: () => boolean): Promise<boolean> {
    const { record, storage, warn } = this.#parts;
    const { joining, disks } = record.identity;
    if (!joining.includes(node)) return false;
    if (this.isOpen(node) && !hasFailed()) return true;
    // A disk that is not in the record never opened, so no leader was asked to give it a vote.
    if (storage === undefined || disks?.[node] === undefined) return false;
    try {
      await operation.wait(() => this.#holding([node], () => this.#start(node)));
      return true;
    } catch (error) {
      operation.check();
      warn(`the new disk of node ${node} cannot be used: ${messageOf(error)}`);
      return false;
    }
  }

  /** Prevents further starts. The system ends the threads. */
  close(): void {
    this.#isClosed = true;
  }

  // --- the parts of these steps -------------------------------------------------------------------

  /**
   * Ends the node's thread. If the operation is abandoned meanwhile, the node is restarted once the thread has ended.
   */
  async #end(node: NodeId, operation: AdminOperation): Promise<void> {
    const { system } = this.#parts;
    const state = this.#stateOf(node);
    const ended = Promise.resolve(state.changingThread).then(() => {
      operation.check();
      // Callers that wait for the replicas learn that the thread has ended, and the next start is a new one.
      state.starting = undefined;
      state.opening = undefined;
      state.isOpen = false;
      return system.kill(node);
    });
    try {
      await operation.wait(
        () => ended,
        () =>
          new CodedError('ERR_DISK_FAILED', `node ${node} did not end in time: its disk may hang`, { node }),
      );
    } catch (error) {
      // A thread that never ends, because its disk hangs, must not block the operation.
      ended.then(
        () => this.#restartIfFree(node),
        () => undefined,
      );
      throw error;
    }
  }

  /** Restarts a node that an abandoned operation has stopped, unless a later operation holds it. */
  async #restartIfFree(node: NodeId): Promise<void> {
    const { system, warn } = this.#parts;
    const { holds } = this.#stateOf(node);
    while (holds.size > 0) await Promise.all(holds);
    if (this.#isClosed || !this.nodes.includes(node) || system.isUp(node)) return;
    await this.#restartOnOldData(node).catch((error) =>
      warn(`node ${node} was not restarted: ${messageOf(error)}`),
    );
  }

  /** Renames the node's folder. If that fails, the record is restored. */
  async #setAside(node: NodeId): Promise<void> {
    const { storage, record, warn } = this.#parts;
    const { members, joining, replacing, disks } = record.identity;
    await record.change((identity) => ({
      ...identity,
      disks: withoutKeys(identity.disks ?? {}, [node]),
      members: identity.members.filter((other) => other !== node),
      joining: [...identity.joining.filter((other) => other !== node), node],
      replacing: [...new Set(replacing).add(node)],
    }));
    if (storage === undefined) return;
    try {
      const aside = await setFolderAside(storage.fileSystem, storage.directory, node);
      if (aside !== undefined) warn(`the old data of node ${node} is kept in ${aside}`);
    } catch (error) {
      const diskId = disks?.[node];
      await record.change((identity) => ({
        ...identity,
        members,
        joining,
        replacing,
        disks: { ...identity.disks, ...(diskId === undefined ? {} : { [node]: diskId }) },
      }));
      throw error;
    }
  }

  /**
   * Restarts the node on its old data. Does not wait until its replicas are open, because a disk that hangs would block
   * all later operations. In memory there is no old data.
   */
  async #restartOnOldData(node: NodeId): Promise<void> {
    if (this.#parts.storage === undefined) return;
    this.#start(node).catch(() => undefined);
    await this.#stateOf(node).changingThread;
  }

  #start(node: NodeId): Promise<void> {
    const { system } = this.#parts;
    return this.#join(node, async () => {
      await this.#changeThread(node, () => system.restart(node, { respawn: false }));
      if (this.#isClosed) throw new CodedError('ERR_STOPPED', 'the cluster has stopped', {});
      await this.#open(node);
    });
  }

  /** Opens the replicas and remembers why that failed. */
  async #open(node: NodeId): Promise<void> {
    const state = this.#stateOf(node);
    const opening = this.#parts.openReplicas(node);
    state.opening = opening;
    state.isOpen = false;
    state.failure = undefined;
    try {
      await opening;
      if (state.opening === opening) state.isOpen = true;
    } catch (error) {
      const { code, message } = errorToData(error);
      // The end of the cluster is no failure of the node, and an earlier opening says nothing of the current one.
      if (!this.#isClosed && state.opening === opening) state.failure = { code: code as ErrorCode, message };
      throw error;
    }
  }

  #join(node: NodeId, start: () => Promise<void>): Promise<void> {
    const state = this.#stateOf(node);
    if (state.starting !== undefined) return state.starting;
    const starting = start().finally(() => {
      if (state.starting === starting) state.starting = undefined;
    });
    state.starting = starting;
    return starting;
  }

  async #changeThread(node: NodeId, change: () => Promise<void>): Promise<void> {
    const state = this.#stateOf(node);
    state.isOpen = false;
    state.opening = undefined;
    const changing = change();
    const settled = changing.catch(() => undefined);
    state.changingThread = settled;
    try {
      await changing;
    } finally {
      if (state.changingThread === settled) state.changingThread = undefined;
    }
  }

  /** Holds the nodes for an operation while `task` runs. */
  async #holding<T>(nodes: readonly NodeId[], task: () => Promise<T>): Promise<T> {
    let letGo: () => void = () => undefined;
    const hold = new Promise<void>((resolve) => {
      letGo = resolve;
    });
    for (const node of nodes) this.#stateOf(node).holds.add(hold);
    try {
      return await task();
    } finally {
      for (const node of nodes) this.#stateOf(node).holds.delete(hold);
      letGo();
    }
  }

  #stateOf(node: NodeId): NodeState {
    let state = this.#states.get(node);
    if (state === undefined) {
      state = {
        endedOf: undefined,
        opening: undefined,
        isOpen: false,
        failure: undefined,
        changingThread: undefined,
        removing: undefined,
        starting: undefined,
        holds: new Set(),
      };
      this.#states.set(node, state);
    }
    return state;
  }
}

/** `replace` repairs only members, so the error says how to repair a node that has left. */
function damagedJoinerError(node: NodeId, cause: CodedError): CodedError {
  const line = `${cause.message}; ${node} is no member and its old data is not needed: move its folder away, then add it again`;
  return new CodedError('ERR_LOG_CORRUPT', line, { ...cause.details, node }, { cause });
}
