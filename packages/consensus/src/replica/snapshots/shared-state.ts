/**
 * Detects a state machine that keeps its state outside `create`, such as in a variable of its module.
 *
 * A second instance of such a machine is the same state, so a trial would overwrite the live one. To find out without
 * harm, one instance is created before any other and never used: if its state changes, the state is shared.
 */
import { encodeValue } from '@quorate/core';
import type { StateMachine, StateMachineDefinition } from '../../state-machine.ts';
import { createMachine, digestOf } from '../app-machine.ts';
import { takeSnapshotOf } from './state-bytes.ts';

/** The state may be blank again when a snapshot is due, as a queue often is, so the first commands are watched too. */
const watchedBatches = 3;
const comparedBytesMax = 64 * 1024;

const detectors = new WeakMap<StateMachineDefinition, SharedStateDetector>();

export class SharedStateDetector {
  readonly #unused: StateMachine<unknown, unknown, unknown, unknown>;
  readonly #blank: Promise<Uint8Array>;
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
    const now = await this.#fingerprint();
    if (Buffer.compare(now, await this.#blank) !== 0) this.#isShared = true;
    return this.#isShared;
  }

  async #fingerprint(): Promise<Uint8Array> {
    const parts = [encodeValue(digestOf(this.#unused))];
    try {
      let bytes = 0;
      for await (const part of takeSnapshotOf(this.#unused, () => true)) {
        parts.push(part);
        bytes += part.byteLength;
        if (bytes >= comparedBytesMax) break;
      }
    } catch {
      // A state that cannot be saved is reported when a snapshot is due.
    }
    return Buffer.concat(parts);
  }
}
