/**
 * One round of repair, by the holder of the lock: it gives each block its copies, and then removes those that nothing needs.
 *
 * The order matters. The nodes are told first, so that no earlier round removes anything from now on. The manifests are
 * read before the nodes are listed, so that the blocks of each were written by then.
 */
import type { Clock } from '@quorate/core';
import { rendezvousOrder } from '../../shard/rendezvous-hash.ts';
import type { RoundId, Settled } from '../block-message.ts';
import {
  type BlockCount,
  type CheckProgress,
  type CheckReport,
  type LackingBlock,
  namedPaths,
  problemOf,
} from '../check-report.ts';
import { breaksFor, forEachAtOnce } from '../loops.ts';
import type { NodeSurvey } from './node-survey.ts';
import type { References } from './references.ts';

const blocksAtOnce = 8;
const removalsAtOnce = 256;
/** From this size on, `health()` promises that any one member may stop. */
const tolerantMembersMin = 3;

export interface RoundParts {
  readonly clock: Clock;
  readonly survey: NodeSurvey;
  /** The members that are not lost. A member that is only temporarily unreachable keeps its copies. */
  readonly placed: readonly string[];
  readonly members: readonly string[];
  readonly token: number;
  readonly readReferences: () => Promise<References>;
  /** Whether the replicated state keeps the block for all these files. */
  readonly isInState: (name: string, paths: readonly string[]) => Promise<boolean>;
}

export class RepairRound {
  readonly references: References;
  readonly #parts: RoundParts;
  readonly #survey: NodeSurvey;
  readonly #ids: ReadonlyMap<string, RoundId>;
  /** By node. */
  readonly #unneeded = new Map<string, string[]>();
  /** Nodes that could not write a copy, which are not given another in this round. */
  readonly #refusing = new Set<string>();
  readonly #counts = { damaged: 0, copied: 0, removed: 0 };
  #isComplete = true;

  static async begin(parts: RoundParts): Promise<RepairRound> {
    const { survey, token } = parts;
    const ids = new Map<string, RoundId>();
    await Promise.all(
      [...survey.reachable].map(async (node) => {
        const life = await survey.ask(node, { type: 'begin', token });
        if (life !== undefined) ids.set(node, { token, life });
      }),
    );
    const references = await parts.readReferences();
    await survey.listAll();
    // A client of an earlier release that has appended to a small file has named its block without storing it.
    const absent = [...references.mayBeInState].filter((name) => !survey.copies.has(name));
    await forEachAtOnce(absent, blocksAtOnce, async (name) => {
      if (await parts.isInState(name, references.blocks.get(name)?.paths ?? []))
        references.blocks.delete(name);
    });
    return new RepairRound(parts, ids, references);
  }

  private constructor(parts: RoundParts, ids: ReadonlyMap<string, RoundId>, references: References) {
    this.#parts = parts;
    this.#survey = parts.survey;
    this.#ids = ids;
    this.references = references;
    for (const copies of parts.survey.copies.values())
      for (const isIntact of copies.values()) if (!isIntact) this.#counts.damaged += 1;
  }

  /** How many files and blocks the round had to look at. */
  get entries(): number {
    return this.references.files + this.#survey.copies.size;
  }

  /** Whether everything that the round has attempted so far has succeeded. */
  get isComplete(): boolean {
    return this.#isComplete && !this.#survey.hasFailures;
  }

  /** @param untilMs after this time no further block is begun */
  async repair(untilMs: number, onProgress: (progress: CheckProgress) => void): Promise<void> {
    const misplaced = await this.#misplaced();
    let done = 0;
    await forEachAtOnce(misplaced, blocksAtOnce, async ({ name, replicas }) => {
      if (this.#parts.clock.nowMs() > untilMs) {
        this.#isComplete = false;
        return;
      }
      this.#discard(name, await this.#place(name, replicas));
      onProgress({ phase: 'repair', done: ++done, total: misplaced.length });
    });
    for (const name of this.#survey.copies.keys())
      if (!this.references.blocks.has(name)) this.#discard(name, this.#survey.holdersOf(name));
    await Promise.all([...this.#ids].map(([node, round]) => this.#remove(node, round)));
  }

  /**
   * Brings a block onto its first `replicas` nodes, and removes nothing.
   * @param marks of the uploads that may need the block
   * @returns whether a member has a copy that was verified in this round
   */
  async secure(name: string, replicas: number, marks: readonly number[] = []): Promise<boolean> {
    const verified = new Set<string>();
    // Each iteration finds an intact copy, or rules out one that was assumed to be intact.
    for (;;) {
      await this.#fill(name, replicas, verified, marks);
      const [holder] = this.#survey.intactHoldersOf(name);
      if (verified.size > 0 || holder === undefined) return verified.size > 0;
      if (await this.verify(name, holder)) return true;
    }
  }

  /**
   * Brings a block onto its first nodes.
   * @returns the nodes whose copy can go, because enough others were verified in this round
   */
  async #place(name: string, replicas: number): Promise<string[]> {
    const verified = new Set<string>();
    for (;;) {
      const kept = await this.#fill(name, replicas, verified);
      const excess = this.#survey.holdersOf(name).filter((node) => !kept.includes(node));
      if (kept.length < replicas || excess.length === 0) return [];
      for (const node of kept) if (verified.has(node) || (await this.verify(name, node))) verified.add(node);
      if (kept.every((node) => verified.has(node))) return excess;
    }
  }

  /**
   * A node that cannot take the block is skipped, but one that is temporarily unreachable is not. @returns
   * those that have it
   */
  async #fill(
    name: string,
    replicas: number,
    verified: Set<string>,
    marks: readonly number[] = [],
  ): Promise<string[]> {
    const kept: string[] = [];
    let away = 0;
    for (const node of rendezvousOrder(name, this.#parts.placed)) {
      if (kept.length + away === replicas) break;
      if (this.#survey.intactHoldersOf(name).includes(node)) kept.push(node);
      else if (await this.#copy(name, node, marks)) {
        kept.push(node);
        verified.add(node);
      } else if (!this.#survey.reachable.has(node)) away += 1;
    }
    return kept;
  }

  async verify(name: string, node: string): Promise<boolean> {
    const isIntact = await this.#survey.ask(node, { type: 'verify', name });
    if (isIntact === false) this.#counts.damaged += 1;
    this.#survey.note(name, node, isIntact === true);
    return isIntact === true;
  }

  /** Tells the nodes if no further round is needed. An open upload or reader may leave garbage without telling them. */
  async settle(settled: Settled): Promise<void> {
    const { blocks, uploads } = this.references;
    if (!this.isComplete || uploads.marks.length > 0) return;
    for (const { paths } of blocks.values()) if (paths.length === 0) return;
    await Promise.all(
      [...this.#ids].map(([node, round]) => this.#survey.ask(node, { type: 'settle', round, settled })),
    );
  }

  /** For `health()`. A cluster with fewer members than `replicas` cannot have more copies, so that is no problem. */
  async count(): Promise<BlockCount> {
    const { length } = this.#parts.members;
    const lacking = (await this.#lacking()).filter(
      ({ copies, paths }) => copies < length && paths.length > 0,
    );
    const missing = lacking.reduce((sum, block) => sum + Math.min(block.missing, length - block.copies), 0);
    let fewest = lacking[0]?.copies ?? length;
    const single = new Set<string>();
    for (const { replicas, paths } of this.references.blocks.values()) {
      if (paths.length > 0) fewest = Math.min(fewest, replicas);
      if (replicas === 1 && length >= tolerantMembersMin) for (const path of paths) single.add(path);
    }
    const unprotected =
      single.size === 0
        ? null
        : `some files were written with replicas: 1, so one member has the only copy of a block (${namedPaths([...single])})`;
    const problem = problemOf(lacking)?.concat(this.#survey.lackOfRoom) ?? unprotected;
    return { problem, copies: { missing, fewest } };
  }

  async #lacking(): Promise<LackingBlock[]> {
    const survey = this.#survey;
    const { blocks } = this.references;
    const takeBreak = breaksFor(this.#parts.clock);
    const lacking: LackingBlock[] = [];
    for (const [block, { replicas, paths }] of blocks) {
      const copies = survey.intactHoldersOf(block).length;
      if (copies < replicas) lacking.push({ block, copies, missing: replicas - copies, paths });
      await takeBreak();
    }
    return lacking.sort((one, other) => one.copies - other.copies);
  }

  async report(): Promise<CheckReport> {
    const survey = this.#survey;
    const { files, blocks } = this.references;
    const lacking = await this.#lacking();
    const takeBreak = breaksFor(this.#parts.clock);
    let excess = 0;
    for (const name of survey.copies.keys()) {
      excess += Math.max(0, survey.holdersOf(name).length - (blocks.get(name)?.replicas ?? 0));
      await takeBreak();
    }
    const unreachable = this.#parts.members.filter((node) => !survey.reachable.has(node));
    return { files, blocks: blocks.size, lacking, unreachable, excess, ...this.#counts };
  }

  /** The blocks that are not on just their first nodes; those with the fewest copies first. */
  async #misplaced(): Promise<{ name: string; replicas: number }[]> {
    const survey = this.#survey;
    const takeBreak = breaksFor(this.#parts.clock);
    const misplaced: { name: string; replicas: number; copies: number }[] = [];
    for (const [name, { replicas }] of this.references.blocks) {
      const intact = survey.intactHoldersOf(name);
      const wanted = rendezvousOrder(name, this.#parts.placed)
        .slice(0, replicas)
        .filter((node) => survey.reachable.has(node));
      const isInPlace =
        wanted.every((node) => intact.includes(node)) && survey.holdersOf(name).length <= replicas;
      if (!isInPlace && survey.sourcesOf(name).length > 0)
        misplaced.push({ name, replicas, copies: intact.length });
      await takeBreak();
    }
    return misplaced.sort((one, other) => one.copies - other.copies);
  }

  async #copy(name: string, node: string, marks: readonly number[]): Promise<boolean> {
    const sources = this.#survey.sourcesOf(name);
    if (sources.length === 0 || this.#refusing.has(node)) return false;
    const isCopied = await this.#survey.ask(node, { type: 'copy', name, sources, marks });
    if (isCopied === undefined) this.#refusing.add(node);
    if (isCopied === false) this.#isComplete = false;
    if (isCopied !== true) return false;
    this.#survey.note(name, node, true);
    this.#counts.copied += 1;
    return true;
  }

  #discard(name: string, nodes: readonly string[]): void {
    for (const node of nodes) {
      const names = this.#unneeded.get(node) ?? [];
      this.#unneeded.set(node, names);
      names.push(name);
    }
  }

  /** Asks at least once, so that the node can forget the marks of uploads that have ended. */
  async #remove(node: string, round: RoundId): Promise<void> {
    const { uploads } = this.references;
    const all = this.#unneeded.get(node) ?? [];
    for (let at = 0; at === 0 || at < all.length; at += removalsAtOnce) {
      const names = all.slice(at, at + removalsAtOnce);
      const kept = await this.#survey.ask(node, { type: 'remove', round, uploads, names });
      if (kept === undefined) return;
      if (kept.length > 0) this.#isComplete = false;
      for (const name of names.filter((one) => !kept.includes(one)))
        this.#survey.copies.get(name)?.delete(node);
      this.#counts.removed += names.length - kept.length;
    }
  }
}
