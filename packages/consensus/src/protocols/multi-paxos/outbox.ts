/**
 * The outbox: what a step says to the outside, with one write at most for all that it must make durable.
 *
 * A message that promises something (a promise, an acceptance, a prepare that relies on the proposer's own promise)
 * leaves when the write is durable; everything else leaves at once.
 */
import type { Effect, Entry, Outgoing } from '../protocol.ts';
import type { Ballot, Slot } from './ballot.ts';
import { encodeHardState } from './hard-state.ts';
import type { MultiPaxosMessage } from './message.ts';

/**
 * The watermark on the disk says how far slots are chosen. The next write brings it up to date when so many slots, or
 * bytes in them, were chosen since: after a restart they are reported to the next leader, and proposed again.
 */
const staleWatermarkSlots = 256;
const staleWatermarkBytes = 1 << 20;

/** What the member is when the step ends, for the write that it leaves behind. */
export interface WriteContext {
  readonly promised: Ballot;
  readonly chosenUpTo: Slot;
  readonly nowMs: number;
}

export class Outbox {
  /** Where the effects of the step in progress go. */
  effects: Effect<MultiPaxosMessage>[] = [];
  // What the step in progress wants written, and what leaves after that.
  #hardStateChanged = false;
  #entries: Entry[] = [];
  #thenSend: Outgoing<MultiPaxosMessage>[] = [];

  #lastMark = 0;
  #durableMark = 0;
  /** The last write that brought a promise to the disk. */
  #promiseMark = 0;
  /** Since when writes have been outstanding without one of them being completed. */
  #waitingSinceMs = 0;
  /** Up to here the values are durable as they were chosen: so much the watermark may say. */
  #durableChosenUpTo: Slot;
  /** Will become `#durableChosenUpTo` when the mark is durable. */
  #nextDurableChosen: { readonly mark: number; readonly upTo: Slot } | undefined;
  #watermarkOnDisk: Slot;
  /** Payload bytes chosen since then, about. */
  #bytesSinceWatermark = 0;
  /** The newest installation of a snapshot; until it is durable there is none to send. */
  #installMark = 0;

  constructor(durableChosenUpTo: Slot) {
    this.#durableChosenUpTo = durableChosenUpTo;
    this.#watermarkOnDisk = durableChosenUpTo;
  }

  /** Leaves at once: for messages that promise nothing that is not durable already. */
  send(to: Outgoing<MultiPaxosMessage>['to'], message: MultiPaxosMessage): void {
    this.effects.push({ type: 'send', to, message });
  }

  /** Leaves when this step's write, and every earlier one, is durable. */
  sendOnceDurable(to: Outgoing<MultiPaxosMessage>['to'], message: MultiPaxosMessage): void {
    this.#thenSend.push({ to, message });
  }

  /** For what relies on the promise alone: leaves at once if that is durable, and does not wait for values. */
  sendOncePromised(to: Outgoing<MultiPaxosMessage>['to'], message: MultiPaxosMessage): void {
    if (this.#hardStateChanged || this.#promiseMark > this.#durableMark) this.sendOnceDurable(to, message);
    else this.send(to, message);
  }

  changeHardState(): void {
    this.#hardStateChanged = true;
  }

  write(entry: Entry): void {
    this.#entries.push(entry);
  }

  noteChosen(payloadBytes: number): void {
    this.#bytesSinceWatermark += payloadBytes;
  }

  get writesEntries(): boolean {
    return this.#entries.length > 0;
  }

  /** The mark under which this step's write will be durable. */
  get markOfThisStep(): number {
    return this.#lastMark + 1;
  }

  isDurable(mark: number): boolean {
    return mark <= this.#durableMark;
  }

  /** Emits the write of this step, if it has one. */
  flush(context: WriteContext): void {
    if (!this.#hardStateChanged && this.#entries.length === 0) {
      // With nothing to write, now or before, what had to be durable is.
      if (this.#durableMark === this.#lastMark) {
        for (const { to, message } of this.#thenSend) this.send(to, message);
        this.#thenSend = [];
      }
      if (this.#thenSend.length === 0) return;
    }
    const watermarkIsStale = this.#isWatermarkStale();
    const mark = this.#nextMark(context.nowMs);
    const entries = this.#entries;
    const thenSend = this.#thenSend;
    if (this.#hardStateChanged || watermarkIsStale) {
      const hardState = encodeHardState({ promised: context.promised, chosenUpTo: this.#durableChosenUpTo });
      if (this.#durableChosenUpTo > this.#watermarkOnDisk) this.#bytesSinceWatermark = 0;
      this.#watermarkOnDisk = this.#durableChosenUpTo;
      this.effects.push({ type: 'persist', mark, hardState, entries, thenSend });
    } else {
      this.effects.push({ type: 'persist', mark, entries, thenSend });
    }
    if (this.#hardStateChanged) this.#promiseMark = mark;
    this.#hardStateChanged = false;
    this.#entries = [];
    this.#thenSend = [];
    this.#nextDurableChosen ??= { mark, upTo: context.chosenUpTo };
  }

  /** Emits the installation of a snapshot, behind everything that was to be written before it. */
  install(snapshot: { readonly index: Slot; readonly reign: Ballot }, context: WriteContext): void {
    this.flush(context);
    const mark = this.#nextMark(context.nowMs);
    this.#installMark = mark;
    // The acceptor keeps what it accepted above the snapshot: those values may be chosen with its vote.
    this.effects.push({ type: 'install', mark, snapshot, discardsLog: false, thenSend: [] });
  }

  /** Everything up to `mark` is durable. */
  noteDurable(mark: number, nowMs: number): void {
    if (mark <= this.#durableMark) return;
    this.#durableMark = mark;
    this.#waitingSinceMs = nowMs;
    const next = this.#nextDurableChosen;
    if (next !== undefined && mark >= next.mark) {
      this.#durableChosenUpTo = next.upTo;
      this.#nextDurableChosen = undefined;
    }
  }

  /** Whether the snapshot that stands for what is forgotten here is durable. */
  get hasDurableSnapshot(): boolean {
    return this.isDurable(this.#installMark);
  }

  /** For how long writes have been waiting for the disk without one of them being completed; 0 when none is. */
  diskSilenceMs(nowMs: number): number {
    return this.#durableMark === this.#lastMark ? 0 : nowMs - this.#waitingSinceMs;
  }

  #isWatermarkStale(): boolean {
    const slots = this.#durableChosenUpTo - this.#watermarkOnDisk;
    return slots >= staleWatermarkSlots || (slots > 0 && this.#bytesSinceWatermark >= staleWatermarkBytes);
  }

  #nextMark(nowMs: number): number {
    if (this.#durableMark === this.#lastMark) this.#waitingSinceMs = nowMs;
    this.#lastMark += 1;
    return this.#lastMark;
  }
}
