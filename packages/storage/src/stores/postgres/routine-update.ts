/** How an instance replaces the routines of an earlier release. They serve until then, so a failure is only a warning. */
import { messageOf } from '@quorate/core';
import type { StoreUse } from '../store.ts';
import type { Connection, ConnectionParts } from './connection.ts';
import { installationOf, type SchemaPart } from './installation.ts';

export interface RoutineUpdateParts extends Pick<ConnectionParts, 'options' | 'clock'> {
  readonly instance?: Pick<NonNullable<StoreUse['instance']>, 'warn' | 'isTool' | 'routineWarnings'>;
}

/** A start can wait for another instance's replacement. Later, calls wait for the same connection. */
const lockWaitMs = { first: 2_500, later: 20 };
/** It is shorter than the life of a connection, so that each new one may try. */
const retryMs = 30_000;

export class RoutineUpdate {
  readonly #part: SchemaPart;
  readonly #parts: RoutineUpdateParts;
  #isOld = false;
  #nextAttemptMs: number | undefined;
  #warning: string | undefined;

  constructor(part: SchemaPart, parts: RoutineUpdateParts) {
    this.#part = part;
    this.#parts = parts;
  }

  /** Set while old routines could not be replaced. It continues a sentence that begins with the node's name. */
  get warning(): string | undefined {
    return this.#warning;
  }

  /** A tool leaves the routines alone, so that a command of a newer release does not change what an app runs. */
  get isDue(): boolean {
    const { instance, clock } = this.#parts;
    if (!this.#isOld || instance === undefined || instance.isTool === true) return false;
    return this.#nextAttemptMs === undefined || clock.nowMs() >= this.#nextAttemptMs;
  }

  /** @param revision the one that the schema has */
  note(revision = 1): void {
    this.#isOld = revision < this.#part.revision;
    if (this.#isOld) return;
    this.#nextAttemptMs = undefined;
    this.#warning = undefined;
  }

  /** If it breaks the connection, the next statement fails, and no attempt is due on the next connection. */
  async attempt(connection: Pick<Connection, 'send'>): Promise<void> {
    const { options, clock, instance } = this.#parts;
    const waitMs = this.#nextAttemptMs === undefined ? lockWaitMs.first : lockWaitMs.later;
    try {
      await connection.send(installationOf(this.#part, options.schema).replace(waitMs));
      this.note(this.#part.revision);
    } catch (error) {
      const isDenied = (error as { readonly code?: unknown }).code === '42501';
      this.#nextAttemptMs = isDenied ? Number.POSITIVE_INFINITY : clock.nowMs() + retryMs;
      const isNews = this.#warning === undefined;
      this.#warning =
        `uses the routines of an earlier release in the schema ${options.schema}, which lack the fixes of this one ` +
        `(${messageOf(error)}). ${isDenied ? 'Let' : 'It tries again every minute. If that keeps failing, let'} ` +
        `their owner run the SQL that \`quorate schema ${options.schema}\` prints`;
      if (isNews && !instance?.routineWarnings?.has(this.#warning))
        instance?.warn(`this instance ${this.#warning}`);
      instance?.routineWarnings?.add(this.#warning);
    }
  }
}
