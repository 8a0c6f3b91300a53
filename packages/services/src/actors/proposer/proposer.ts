/**
 * Decides which handlers run for an entry, on the replica that proposes it. Nothing in this folder is replicated, so
 * its rules and numbers may change in any release.
 */
import type { Prepared, Proposing } from '@quorate/consensus/internal';
import { CodedError, encodeWithin, placeOf } from '@quorate/core';
import { typedLimits } from '@quorate/core/internal';
import { WallTime } from '../../state/wall-time.ts';
import { actorCommandKind, type CallCommand } from '../message.ts';
import { isRealTime } from '../real-time.ts';
import { wakeTimeOf } from '../replicated/actor-table.ts';
import type { EffectSource } from '../replicated/effect-machine.ts';
import { type Effects, encodeEffects } from '../replicated/effects.ts';
import type { GroupState } from '../replicated/group-state.ts';
import { Contention } from './contention.ts';
import { Draft } from './draft.ts';
import { type EntryParts, EntryTurns, notRun } from './entry-turns.ts';
import { InFlight } from './in-flight.ts';
import { entryMsMax, interruptionOf, Watchdog } from './watchdog.ts';

/** An entry takes so many timers, retries and messages each, so that calls are served in between. */
const turnsPerEntry = 1_024;
/** Bounds the framing of a `LoggedCall`. */
const callBytes = 16;
const warnAgainMs = 60_000;
const warningsMax = 100;

export class Proposer implements EffectSource {
  readonly #state: () => GroupState;
  readonly #parts: EntryParts;
  readonly #inFlight = new InFlight();
  readonly #contention = new Contention();
  /** The actors whose due timers hold up a read. */
  readonly #awaitedByReads = new Set<string>();
  readonly #warnedTopics = new Set<string>();
  #warnedSinceMs = 0;
  /** Undefined until this replica has proposed an entry. */
  #proposing: Proposing | undefined;
  #self = 0;
  #lastTag = 0;
  #wakes = 0;

  constructor(
    code: Pick<EntryParts, 'handlers' | 'migrations' | 'initialState' | 'keepsDictionaries'>,
    state: () => GroupState,
  ) {
    this.#state = state;
    this.#parts = {
      ...code,
      wall: new WallTime(),
      watchdog: new Watchdog((run) => this.#warn(`endless ${run.name}`, interruptionOf(run))),
      warn: (...warning) => this.#warn(...warning),
    };
  }

  prepare(commands: readonly unknown[], proposing: Proposing): Prepared {
    const { clock, stamp, bytesMax } = proposing;
    const isWake = commands.length === 0;
    if (!isWake && !commands.some(isCall)) return undefined;
    this.#begin(proposing);
    const turns = new EntryTurns(this.#parts, this.#newDraft(bytesMax), stamp.isAgreed);
    let logged = commands;
    const isComplete = this.#parts.watchdog.guard(() => {
      const untilMs = clock.nowMs() + entryMsMax;
      const hasRoom = (): boolean => !turns.draft.isFull && clock.nowMs() < untilMs;
      if (isWake) this.#runDueWork(turns, hasRoom);
      else logged = this.#runCalls(commands, turns, hasRoom);
    });
    return {
      effects: encodeEffects([this.#self, this.#lastTag, isComplete ? turns.draft.finish() : []]),
      commands: isComplete ? logged : commands.map((command) => (isCall(command) ? notRun : command)),
    };
  }

  addsData(call: CallCommand): boolean {
    const { wall, watchdog } = this.#parts;
    wall.nowMs = Math.max(wall.nowMs, this.#state().wall.nowMs);
    let adds = false;
    watchdog.guard(() => {
      adds = new EntryTurns(this.#parts, this.#newDraft(0), true).addsData(call);
    });
    return adds;
  }

  noteRead(id: string): void {
    const { actors, wall } = this.#state();
    const actor = actors.get(id);
    const isDue = actor !== undefined && wakeTimeOf(actor) <= wall.nowMs;
    if (isDue && this.#awaitedByReads.size < turnsPerEntry) this.#awaitedByReads.add(id);
  }

  noteApplied(effects: Effects, stored: readonly boolean[], isWake: boolean): void {
    if (this.#proposing === undefined) return;
    if (effects[0] === this.#self) this.#inFlight.noteOwn(effects, stored);
    else this.#inFlight.noteForeign(effects, stored);
    this.#contention.note(effects, stored, isWake, this.#state().wall.startMs);
  }

  #begin(proposing: Proposing): void {
    const { wall, watchdog } = this.#parts;
    const { clock, random, stamp } = proposing;
    if (this.#proposing === undefined) {
      // Tags count up from a random point among 2^52. The time separates two starts that have the same seed.
      this.#self = 2 + ((random.below(2 ** 32) * 2 ** 20 + stamp.ms * 1_000) % 2 ** 52);
      this.#lastTag = this.#self;
      watchdog.isEnabled = isRealTime(clock);
    }
    this.#proposing = proposing;
    this.#lastTag += 1;
    wall.nowMs = Math.max(wall.nowMs, this.#state().wall.nowMs);
    wall.advance(stamp, true);
  }

  #newDraft(bytesMax: number): Draft {
    return new Draft({
      state: this.#state(),
      inFlight: this.#inFlight,
      tag: this.#lastTag,
      bytesMax,
      migrations: this.#parts.migrations.count,
      mustWait: (id) => (this.#nextProposerFor(id) ?? this.#self) !== this.#self,
    });
  }

  /** The time is that of the log, so a place does not expire merely because entries are slow to commit. */
  #nextProposerFor(id: string): number | undefined {
    return this.#contention.nextFor(id, this.#state().wall.startMs);
  }

  #runCalls(commands: readonly unknown[], turns: EntryTurns, hasRoom: () => boolean): unknown[] {
    const { draft } = turns;
    for (const command of commands)
      if (!isCall(command)) draft.bytes += encodeWithin(typedLimits, command).length;
    const logged = commands.map((command) => {
      if (!isCall(command)) return command;
      if (!hasRoom()) return notRun;
      draft.bytes += callBytes;
      return turns.call(command);
    });
    if (this.#contention.isEmpty) return logged;
    // A wake would rarely get a contested actor, so its messages go with the calls of the proposer whose turn it is.
    const isOwn = (id: string): boolean =>
      draft.has(id) && !this.#inFlight.get(id) && this.#nextProposerFor(id) === this.#self;
    const { inbox } = this.#state().mail;
    for (const messages of [inbox.retriesDueBy(turns.wall.nowMs), inbox.ready])
      forSome(
        messages,
        hasRoom,
        ([number, message]) => isOwn(message.toId) && turns.deliver(number, message),
      );
    return logged;
  }

  #runDueWork(turns: EntryTurns, hasRoom: () => boolean): void {
    const { actors, mail } = this.#state();
    const { nowMs } = turns.wall;
    forSome(turns.isTimeAgreed ? this.#awaitedByReads : [], hasRoom, (id) => {
      this.#awaitedByReads.delete(id);
      turns.runDueTimers(id);
    });
    const kinds = [
      () => forSome(turns.isTimeAgreed ? actors.dueBy(nowMs) : [], hasRoom, (id) => turns.runDueTimers(id)),
      () => forSome(mail.inbox.retriesDueBy(nowMs), hasRoom, (retry) => turns.deliver(...retry)),
      // This begins at the first message even if an entry in flight has that too, so no message overtakes another.
      () => forSome(mail.inbox.ready, hasRoom, (ready) => turns.deliver(...ready)),
    ];
    // Each kind of work goes first in turn, because one alone can fill every entry.
    const first = this.#wakes++ % kinds.length;
    for (const run of [...kinds.slice(first), ...kinds.slice(0, first)]) run();
  }

  #warn(topic: string, line: string, cause?: unknown): void {
    if (this.#proposing === undefined) return;
    const { clock, warn } = this.#proposing;
    if (clock.nowMs() - this.#warnedSinceMs >= warnAgainMs) {
      this.#warnedSinceMs = clock.nowMs();
      this.#warnedTopics.clear();
    }
    if (this.#warnedTopics.has(topic) || this.#warnedTopics.size >= warningsMax) return;
    this.#warnedTopics.add(topic);
    // The place of Quorate's own errors would tell the app's author nothing.
    const place = cause instanceof CodedError ? undefined : placeOf(cause);
    warn(`durable actors "${this.#state().mail.name}": ${line}${place === undefined ? '' : ` (${place})`}`);
  }
}

/** A client can send any value, and this has to agree with `apply` on what is a call. */
function isCall(command: unknown): command is CallCommand {
  return (command as CallCommand | null)?.[0] === actorCommandKind.call;
}

function forSome<Item>(items: Iterable<Item>, hasRoom: () => boolean, run: (item: Item) => unknown): void {
  let count = 0;
  for (const item of items) {
    if (++count > turnsPerEntry || !hasRoom()) return;
    run(item);
  }
}
