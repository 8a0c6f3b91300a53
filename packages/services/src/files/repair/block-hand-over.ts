/** Moves the blocks off the nodes that leave the cluster or are wiped, and fills the nodes that have joined. */
import type { HandOver } from '@quorate/cluster/groups/service-hand-over';
import { CodedError } from '@quorate/core';
import { pause, whenAborted } from '@quorate/core/internal';
import { Call } from '../../client/call.ts';
import { commandKind } from '../../format/message.ts';
import { namedPaths, problemOf } from '../check-report.ts';
import { forEachAtOnce } from '../loops.ts';
import { SmallFiles } from '../small-files.ts';
import { setFence } from '../write-fence.ts';
import type { RepairSettings } from './node-poll.ts';
import { NodeSurvey } from './node-survey.ts';
import { ReferenceReader, type References } from './references.ts';
import type { RepairTurn } from './repair-lock.ts';
import { RepairRound } from './repair-round.ts';
import { isInterrupted, type Repairer, type RepairerParts } from './repairer.ts';

const blocksAtOnce = 8;
/** A node may just be starting, and a message may have been lost. */
const passesMax = 3;
const betweenPassesMs = 300;
/** A fill gives the copies of a member that has been silent for this long to the others. */
const fillLostAfterMs = 3_000;
/** A fill fails when the number of missing copies has not fallen for this long. */
const fillStuckAfterMs = 5_000;

export interface HandOverParts extends RepairerParts {
  readonly repairer: Repairer;
  readonly settings: RepairSettings;
}

/** One phase of a change of members. */
export class BlockHandOver {
  readonly #parts: HandOverParts;
  readonly #step: HandOver;

  constructor(parts: HandOverParts, step: HandOver) {
    this.#parts = parts;
    this.#step = step;
  }

  /** A drain holds the lock until the phase is over, so that no round of repair moves a block back. */
  async run(): Promise<void> {
    const { group, lock, repairer, settings } = this.#parts;
    const { phase, signal } = this.#step;
    lock.prioritize(signal);
    // The next round lifts the fence, and lets the nodes of a failed change accept blocks again.
    whenAborted(signal, () => repairer.lookSoon());
    for (;;) {
      const call = new Call(group.clock, {}).endsWith(signal).endsWith(group.stopped);
      whenAborted(call.signal, () => group.clock.defer(() => call[Symbol.dispose]()));
      let release: (() => Promise<unknown>) | undefined;
      try {
        const turn = await lock.hold(settings.ttlMs, call);
        // The caller may exit as soon as the fill has ended, and its lock would then block all repair until it expired.
        if (phase === 'fill') release = turn.release;
        return await (phase === 'fill' ? this.#fill(turn) : this.#drain(turn));
      } catch (error) {
        call.throwIfAborted();
        if (!isInterrupted(error)) throw error;
        call.abort(error);
      } finally {
        // The release ends the call, which would hide the cause of a failure if it came first.
        await release?.();
      }
    }
  }

  /** Repairs until every block has its copies. @throws CodedError ERR_NO_QUORUM when that no longer advances */
  async #fill(turn: RepairTurn): Promise<void> {
    const { group, poller, repairer, settings } = this.#parts;
    const { clock } = group;
    const { members, onProgress } = this.#step;
    const lostAfterMs = Math.min(settings.lostAfterMs, fillLostAfterMs);
    let best = { missing: Number.POSITIVE_INFINITY, pass: 0, atMs: 0 };
    for (let pass = 1; ; pass++) {
      const poll = await poller.poll({ ...settings, lostAfterMs }, turn.call);
      const report = await repairer.repairAll(poll, turn, onProgress);
      const { unreachable } = report;
      const lacking = report.lacking.filter(
        ({ copies, paths }) => copies < poll.members.length && paths.length > 0,
      );
      // A block that no member has was lost earlier, and no repetition of the change would bring it back.
      const curable = lacking.filter(({ copies }) => copies > 0 || unreachable.length > 0);
      const missing = curable.reduce((sum, block) => sum + block.missing, 0);
      if (missing < best.missing) best = { missing, pass, atMs: clock.nowMs() };
      const problem = problemOf(lacking);
      if (missing === 0) {
        // The leader may not have heard a new member yet. One that is really down is not waited for.
        const unheard = members.filter((node) => !poll.reachable.includes(node));
        if (pass >= passesMax || (await this.#answering(unheard, turn.call)).length === 0) {
          const { hasRemoteMembers, warn } = group.environment;
          if (problem !== null && hasRemoteMembers) warn(problem);
          return;
        }
      } else if (pass - best.pass >= passesMax && clock.nowMs() - best.atMs >= fillStuckAfterMs) {
        const why =
          unreachable.length > 0
            ? `no answer from ${unreachable.join(', ')}`
            : 'a member cannot fetch or store them, so check the links and the free disk space';
        throw new CodedError('ERR_NO_QUORUM', `${problem}; ${why}`, { nodes: unreachable });
      }
      await pause(clock, betweenPassesMs, turn.call.signal);
    }
  }

  /** @throws CodedError ERR_DATA_LOST */
  async #drain(turn: RepairTurn): Promise<void> {
    const { group, poller } = this.#parts;
    const { call, lease } = turn;
    // A later change may have finished while this one waited, and the fence would send blocks to a node that it has removed.
    if (this.#step.confirm !== undefined) await this.#step.confirm();
    // Nodes that are known to be silent would each cost a timeout, so they are asked only if something is missing.
    let silent = await poller.silentNodes(call);
    for (let pass = 1; ; pass++) {
      const { stranded, weakened, isComplete, lackOfRoom } = await this.#pass(silent, turn);
      // Until the change is decided, a full disk can still cancel it.
      if (this.#step.phase === 'copy' && stranded.length === 0 && weakened.length > 0 && lackOfRoom !== '') {
        const line = `the change would leave too few copies of ${namedPaths(weakened)}${lackOfRoom}`;
        throw new CodedError('ERR_DATA_LOST', line, { paths: weakened, resource: 'disk' });
      }
      if (stranded.length === 0 && (isComplete || pass === passesMax)) break;
      if (pass === passesMax) throw strandedError(stranded, lackOfRoom);
      if (stranded.length > 0) silent = [];
      await pause(group.clock, betweenPassesMs, call.signal);
    }
    // If the lease has lasted, no other round has lifted the fence or removed a copy that this one has counted.
    const confirm = [commandKind.commit, { keys: [], ranges: [] }, [], { lease }] as const;
    await call.step((options) => group.proposeUntilKnown(confirm, options));
  }

  /** @returns the files that would be lost or lose a copy, and whether every copy that was wanted has been made */
  async #pass(
    silent: readonly string[],
    { token, lease, call }: RepairTurn,
  ): Promise<{ stranded: string[]; weakened: string[]; isComplete: boolean; lackOfRoom: string }> {
    const { group, actors } = this.#parts;
    const { phase, members, lost, onProgress } = this.#step;
    const leaving = this.#step.leaving.filter((node) => !lost.includes(node));
    const asked = [...members, ...leaving].filter((node) => !silent.includes(node));
    const answering = await this.#answering(asked, call);
    const reachable = members.filter((node) => answering.includes(node));
    const outsiders = leaving.filter((node) => answering.includes(node));
    const survey = new NodeSurvey(actors, { reachable, outsiders }, call);
    survey.onListed = () => onProgress(0, survey.copies.size);
    if (phase === 'leave') {
      await Promise.all(outsiders.map((node) => survey.ask(node, { type: 'leave' })));
      await setFence(group, members, lease, call);
    }
    const round = await RepairRound.begin({
      clock: group.clock,
      survey,
      members,
      placed: reachable,
      token,
      isInState: (name, paths) => new SmallFiles(group).isHeldByAll(name, paths, call),
      readReferences: () => new ReferenceReader(group).read(call),
    });
    const { blocks } = round.references;
    const isUnknown = leaving.some((node) => !survey.outsiders.has(node));
    const onLeavers = (name: string): boolean => leaving.some((node) => survey.copies.get(name)?.get(node));
    const atRisk = [...blocks].filter(
      ([name]) => isUnknown || onLeavers(name) || survey.intactHoldersOf(name).length === 0,
    );
    const stranded = new Set<string>();
    const weakened = new Set<string>();
    let done = 0;
    await forEachAtOnce(atRisk, blocksAtOnce, async ([name, { replicas, paths }]) => {
      // The copies of a node that does not answer cannot be moved, so the repair replaces them after the change.
      const isSafe = await round.secure(name, onLeavers(name) ? replicas : 0);
      if (!isSafe && (isUnknown || onLeavers(name) || (await hidesCopy(survey, leaving, name))))
        for (const path of paths) stranded.add(path);
      if (onLeavers(name) && survey.intactHoldersOf(name).length < Math.min(replicas, reachable.length))
        for (const path of paths) weakened.add(path);
      onProgress(++done, atRisk.length);
    });
    if (phase === 'leave') await this.#moveUploads(round, survey, round.references);
    const haveAllAnswered = members.every((node) => silent.includes(node) || survey.reachable.has(node));
    return {
      stranded: [...stranded],
      weakened: [...weakened],
      lackOfRoom: survey.lackOfRoom,
      isComplete: atRisk.length === 0 || (haveAllAnswered && round.isComplete),
    };
  }

  /** No manifest names the blocks of an open upload yet. With one copy of each, it can store them again before it commits. */
  async #moveUploads(round: RepairRound, survey: NodeSurvey, { blocks, uploads }: References): Promise<void> {
    if (uploads.marks.length === 0) return;
    const unnamed = [...survey.copies.keys()].filter(
      (name) => !blocks.has(name) && survey.intactHoldersOf(name).length === 0,
    );
    let done = 0;
    await forEachAtOnce(unnamed, blocksAtOnce, async (name) => {
      await round.secure(name, 1, uploads.marks);
      this.#step.onProgress(++done, unnamed.length);
    });
  }

  async #answering(nodes: readonly string[], call: Call): Promise<string[]> {
    return [...(await this.#parts.poller.ask(nodes, this.#parts.settings, call)).keys()];
  }
}

/** A folder that cannot be read is listed as empty, so a block without any copy counts as lost only if it is really absent. */
async function hidesCopy(survey: NodeSurvey, leaving: readonly string[], name: string): Promise<boolean> {
  for (const node of leaving) {
    const isDamaged = survey.copies.get(name)?.get(node) === false;
    if (!isDamaged && (await survey.ask(node, { type: 'get', name })) !== null) return true;
  }
  return false;
}

function strandedError(paths: readonly string[], lackOfRoom: string): CodedError {
  const line = `no remaining member has received an intact copy of ${namedPaths(paths)}${lackOfRoom}`;
  return new CodedError('ERR_DATA_LOST', line, { paths });
}
