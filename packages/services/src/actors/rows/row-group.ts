/** The actors of one definition in rows. It answers the commands and queries of a group, as far as rows have them. */
import { notOnRows, type RowKind } from '@quorate/consensus/internal';
import { type ActorQuery, isCall } from '../message.ts';
import type { AgreedTime } from './agreed-time.ts';
import { Loader } from './loader.ts';
import type { Polled, Poller } from './poller.ts';
import { Reads } from './reads.ts';
import { type RoundParts, RoundRunner } from './round.ts';
import { RoundQueue } from './round-queue.ts';
import { dueTimeOf, type View } from './view.ts';

export interface RowGroupParts extends RoundParts {
  readonly name: string;
  readonly time: AgreedTime;
  readonly poller: Poller;
}

interface Problem {
  readonly line: string;
  readonly atMs: number;
}

/** It is longer than the time after which a poll finds the same work again. */
const problemKeptMs = 15_000;

export class RowGroup implements RowKind, Polled {
  readonly kind: number;
  readonly #parts: RowGroupParts;
  readonly #runner: RoundRunner;
  readonly #queue: RoundQueue;
  readonly #reads: Reads;
  #left: Problem | undefined;
  #failure: Problem | undefined;

  static async open(parts: RowGroupParts): Promise<RowGroup> {
    const group = new RowGroup(parts);
    await group.#queue.recordDefaults();
    parts.poller.add(group);
    return group;
  }

  private constructor(parts: RowGroupParts) {
    const { host } = parts;
    const runner = new RoundRunner(parts);
    const { proposer } = runner;
    const loader = new Loader({
      ...parts,
      rows: host.rows,
      // During a rollout, older code withdraws the default of a field that this code has added.
      onNewDefaults: () => {
        if (!proposer.mayLackDefaults) this.wake([]);
        proposer.mayLackDefaults = true;
      },
    });
    this.kind = parts.kind;
    this.#parts = parts;
    this.#runner = runner;
    this.#queue = new RoundQueue({
      host,
      loader,
      runner,
      onRound: (view) => this.#noteRound(view),
      onFailure: (line) => this.noteFailure(line),
    });
    this.#reads = new Reads({
      ...parts,
      loader,
      obstacleOf: (...given) => {
        const obstacle = proposer.obstacleOf(...given);
        this.#noteLeft(obstacle);
        return obstacle;
      },
      wake: (id) => this.wake([id]),
    });
  }

  get problem(): string | undefined {
    return this.#recent(this.#failure) ?? this.#runner.proposer.problem ?? this.#recent(this.#left);
  }

  get hasRoomForWakes(): boolean {
    return this.#queue.hasRoomForWakes;
  }

  get yields(): boolean {
    return this.#recent(this.#left) !== undefined;
  }

  propose(command: unknown, bytes: number, deadlineMs: number): Promise<() => unknown> {
    if (!isCall(command)) throw notOnRows('messages and jobs');
    return this.#queue.call(command, bytes, deadlineMs);
  }

  async query(given: unknown, deadlineMs: number): Promise<unknown> {
    const query = given as ActorQuery;
    switch (query[0]) {
      case 'get':
        if (typeof query[2] === 'number') throw notOnRows('watch');
        if (query[6]) throw notOnRows('read');
        return this.#reads.get(query[1], deadlineMs, query[4]);
      case 'list':
        return this.#reads.list(query[1], query[2], deadlineMs);
      case 'name':
        return query[1] === true || this.#parts.name;
      case 'turn':
        // A call waits for its turn in the queue of the rounds.
        return null;
      default:
        throw notOnRows(
          query[0] === 'counts' && query[1] === 'pending' ? 'pending' : `the query ${query[0]}`,
        );
    }
  }

  wake(ids: readonly string[]): void {
    this.#queue.wake(ids);
  }

  noteFailure(cause: string): void {
    const { host, name } = this.#parts;
    if (host.ended.aborted) return;
    const line = `cannot run the timers of the actors "${name}", and keeps trying (${cause})`;
    if (this.#recent(this.#failure) === undefined) host.warn(`this instance ${line}`);
    this.#failure = { line, atMs: host.clock.nowMs() };
  }

  #noteRound({ left, ready, wall }: View): void {
    this.#noteLeft(left.values().next().value);
    this.#parts.poller.expect(
      Math.min(...ready.map(({ actor }) => dueTimeOf(actor)).filter((ms) => ms > wall.nowMs)),
    );
  }

  #noteLeft(reason: string | undefined): void {
    const { host, name } = this.#parts;
    if (reason !== undefined)
      this.#left = { line: `leaves actors of "${name}" to newer code (${reason})`, atMs: host.clock.nowMs() };
  }

  #recent(problem: Problem | undefined): string | undefined {
    return problem && this.#parts.host.clock.nowMs() - problem.atMs < problemKeptMs
      ? problem.line
      : undefined;
  }
}
