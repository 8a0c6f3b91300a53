/**
 * Detects a state machine that keeps its state outside `create`, such as in a variable of its module.
 *
 * All groups of such a machine on a node would have one state, and a trial would overwrite it. To find out without harm,
 * one instance is created before any other and never used: if its state changes, the state is shared. A snapshot that
 * holds a time or a salt changes too, and must not be taken for that.
 */
import { CodedError, encodeValue } from '@quorate/core';
import { Ambient, AsyncAmbient } from '../ambient.ts';
import type { StateMachine, StateMachineDefinition } from '../state-machine.ts';
import { createMachine, digestOf } from './app-machine.ts';
import { builtInKey, pagedKey } from './machine-extensions.ts';
import { encodeSavedValue } from './saved-value.ts';
import { takeSnapshotOf } from './state-bytes.ts';

/** The state may be blank again when a snapshot is due, as a queue often is, so the first commands are watched too. */
const watchedBatches = 3;
const comparedBytesMax = 64 * 1024;
/** Long enough for a clock of milliseconds to move. */
const momentMs = 2;

export const unverifiedSnapshots =
  'cannot be verified, because snapshot() or digest() of an unused instance keeps changing. Remove any time or random ' +
  'value from them, and keep all state inside create(); otherwise whatever snapshot() omits is lost without a warning';

export function sharedStateError(): CodedError {
  return new CodedError(
    'ERR_MODULE_INVALID',
    'all instances of the state machine share their state: move its variables into the function that you pass to defineStateMachine',
    { method: 'create' },
  );
}

/** The digest of an instance and the beginning of its snapshot. */
interface Fingerprint {
  readonly digest: Buffer;
  readonly saved: Buffer;
  /** Whether `saved` is a whole snapshot, and no stream. */
  readonly isValue: boolean;
  /** Whether `snapshot` has thrown, which may have a cause other than the state. */
  readonly hasFailed: boolean;
}

const detectors = new WeakMap<StateMachineDefinition, SharedStateDetector>();

export class SharedStateDetector {
  readonly #unused: StateMachine<unknown, unknown, unknown, unknown>;
  readonly #blank: Promise<Fingerprint>;
  /** It was taken while the clock stood still. */
  readonly #timelessBlank: Promise<Fingerprint>;
  /** The encoded snapshot of a blank state, if that is a small value. Known once `hasChanged` has resolved. */
  #blankValue: Buffer | undefined;
  #hasChanged = false;
  #batches = 0;
  #restores = 0;
  /** Whether the state is proven to be shared. */
  isShared = false;

  /**
   * Must first be called before an instance of `definition` holds any state.
   * @throws CodedError ERR_MODULE_INVALID
   */
  static of(definition: StateMachineDefinition): SharedStateDetector {
    const detector = detectors.get(definition) ?? new SharedStateDetector(definition);
    detectors.set(definition, detector);
    return detector;
  }

  private constructor(definition: StateMachineDefinition) {
    this.#unused = createMachine(definition);
    const ambient = new Ambient('');
    this.#timelessBlank = this.#timelessFingerprint(ambient);
    this.#blank = ambient.wasRead ? this.#fingerprint() : this.#timelessBlank;
  }

  /** Another instance has applied commands. */
  applied(): void {
    if (this.#batches++ < watchedBatches) void this.hasChanged();
  }

  /** Another instance was restored, and may answer queries without ever applying a command. */
  restored(): void {
    if (this.#restores++ < watchedBatches) void this.hasChanged();
  }

  /** Whether the unused instance has changed, so that a second one is not safe. It also decides `isShared`. */
  async hasChanged(): Promise<boolean> {
    if (this.isShared) return true;
    if (!this.#hasChanged) {
      const [now, blank] = [await this.#fingerprint(), await this.#blank];
      if (blank.isValue) this.#blankValue = blank.saved;
      if (!now.digest.equals(blank.digest) || !now.saved.equals(blank.saved)) this.#hasChanged = true;
    }
    if (this.#hasChanged && this.#isOfApp && (await this.#hasChangedForGood())) this.isShared = true;
    return this.#hasChanged;
  }

  isBlankValue(encoded: Uint8Array): boolean {
    return this.#blankValue?.equals(encoded) === true;
  }

  /** As `hasChanged`, but synchronous, and so only for a machine for which `isBlankValue` has been true. */
  hasChangedValue(): boolean {
    try {
      this.#hasChanged ||= !this.isBlankValue(encodeSavedValue(this.#unused.snapshot()));
    } catch {
      // The blank state could be saved, so this is another one.
      this.#hasChanged = true;
    }
    if (this.#hasChanged) void this.hasChanged();
    return this.#hasChanged;
  }

  get #isOfApp(): boolean {
    return !(builtInKey in this.#unused || pagedKey in this.#unused);
  }

  /** Whether the digest or the snapshot differs from the blank one, and equals itself a moment later. */
  async #hasChangedForGood(): Promise<boolean> {
    const ambient = new AsyncAmbient('');
    const first = this.#timelessFingerprint(ambient).finally(() => ambient.end());
    // A timer would let the next command change a shared state in between.
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, momentMs);
    const [blank, now, again] = await Promise.all([this.#timelessBlank, first, this.#timelessFingerprint()]);
    const differs = (part: 'digest' | 'saved'): boolean =>
      !now[part].equals(blank[part]) && now[part].equals(again[part]);
    // For the blank fingerprint, the clock stood still only until a stream first paused.
    const isComparable = !blank.hasFailed && !now.hasFailed && (now.isValue || !ambient.wasRead);
    return differs('digest') || (isComparable && differs('saved'));
  }

  /** A time in whole seconds or days would otherwise change and then equal itself. */
  #timelessFingerprint(ambient = new Ambient('')): Promise<Fingerprint> {
    return ambient.run(() => this.#fingerprint());
  }

  async #fingerprint(): Promise<Fingerprint> {
    const digest = Buffer.from(encodeValue(digestOf(this.#unused)));
    const parts: Uint8Array[] = [];
    let isValue = false;
    try {
      const snapshot = takeSnapshotOf(this.#unused, () => true);
      let bytes = 0;
      for await (const part of snapshot) {
        parts.push(part);
        bytes += part.byteLength;
        if (bytes >= comparedBytesMax) break;
      }
      isValue = bytes < comparedBytesMax && !snapshot.asBytes;
    } catch {
      // A state that cannot be saved is reported when a snapshot is due.
      return { digest, saved: Buffer.concat(parts), isValue, hasFailed: true };
    }
    return { digest, saved: Buffer.concat(parts), isValue, hasFailed: false };
  }
}
