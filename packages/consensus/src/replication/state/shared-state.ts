/**
 * Detects a state machine that keeps its state outside `create`, such as in a variable of its module.
 *
 * A second instance of such a machine is the same state, so a trial would overwrite the live one. To find out without
 * harm, one instance is created before any other and never used: if its state changes, the state is shared.
 */
import { encodeValue } from '@quorate/core';
import type { StateMachine, StateMachineDefinition } from '../state-machine.ts';
import { createMachine, digestOf, thrownBy } from './app-machine.ts';
import { decodeSavedValue, encodeSavedValue } from './saved-value.ts';
import { readBy, takeSnapshotOf } from './state-bytes.ts';

/** The state may be blank again when a snapshot is due, as a queue often is, so the first commands are watched too. */
const watchedBatches = 3;
const comparedBytesMax = 64 * 1024;

/** The digest of an instance and the beginning of its snapshot. */
interface Fingerprint {
  readonly digest: Uint8Array;
  readonly saved: Buffer;
  /** What `restore` takes; undefined if `saved` is not the whole snapshot. */
  readonly form: 'value' | 'bytes' | undefined;
}

const detectors = new WeakMap<StateMachineDefinition, SharedStateDetector>();

export class SharedStateDetector {
  readonly #unused: StateMachine<unknown, unknown, unknown, unknown>;
  readonly #blank: Promise<Fingerprint>;
  /** The encoded snapshot of a blank state, if that is a small value. Known once `isShared` has resolved. */
  #blankValue: Buffer | undefined;
  #isShared = false;
  #batches = 0;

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
    this.#blank = this.#fingerprint();
  }

  /** Another instance has applied commands. */
  applied(): void {
    if (this.#batches++ < watchedBatches) void this.isShared();
  }

  async isShared(): Promise<boolean> {
    if (this.#isShared) return true;
    const [now, blank] = [await this.#fingerprint(), await this.#blank];
    if (blank.form === 'value') this.#blankValue = blank.saved;
    if (Buffer.compare(now.digest, blank.digest) !== 0 || !now.saved.equals(blank.saved))
      this.#isShared = true;
    return this.#isShared;
  }

  isBlankValue(encoded: Uint8Array): boolean {
    return this.#blankValue?.equals(encoded) === true;
  }

  /** As `isShared`, but synchronous, and so only for a machine for which `isBlankValue` has been true. */
  hasChangedValue(): boolean {
    try {
      this.#isShared ||= !this.isBlankValue(encodeSavedValue(this.#unused.snapshot()));
    } catch {
      // The blank state could be saved, so this is another one.
      this.#isShared = true;
    }
    return this.#isShared;
  }

  /** Makes a shared state blank again, which `create` does not. @throws CodedError ERR_MODULE_INVALID */
  async reset(): Promise<void> {
    if (!(await this.isShared())) return;
    const { saved, form } = await this.#blank;
    try {
      if (form === 'value') await this.#unused.restore(decodeSavedValue(new Uint8Array(saved)));
      if (form === 'bytes') await readBy((bytes) => this.#unused.restore(bytes), streamOf(saved));
    } catch (error) {
      throw thrownBy('restore', error);
    }
  }

  async #fingerprint(): Promise<Fingerprint> {
    const digest = encodeValue(digestOf(this.#unused));
    const parts: Uint8Array[] = [];
    let form: Fingerprint['form'];
    try {
      const snapshot = takeSnapshotOf(this.#unused, () => true);
      let bytes = 0;
      for await (const part of snapshot) {
        parts.push(part);
        bytes += part.byteLength;
        if (bytes >= comparedBytesMax) break;
      }
      if (bytes < comparedBytesMax) form = snapshot.asBytes ? 'bytes' : 'value';
    } catch {
      // A state that cannot be saved is reported when a snapshot is due.
    }
    return { digest, saved: Buffer.concat(parts), form };
  }
}

async function* streamOf(bytes: Uint8Array): AsyncGenerator<Uint8Array> {
  if (bytes.byteLength > 0) yield new Uint8Array(bytes);
}
