/**
 * Sends the plain puts that are made together as one command. A command costs the client and each replica more than a put
 * does, and many callers that were answered together put again together.
 */
import { type CallOptions, defaultSessionLimitsOfClient } from '@quorate/consensus';
import { CodedError } from '@quorate/core';
import { type Command, commandKind } from '../message.ts';
import { type StoredValue, sizeOf } from '../value.ts';

const putsMax = 1_024;
const bytesMax = 64 * 1024;
const { outstandingMax } = defaultSessionLimitsOfClient;

interface Puts {
  readonly timeoutMs: number;
  readonly keys: string[];
  readonly values: StoredValue[];
  /** Resolves with the revision of the first. */
  readonly written: Promise<number>;
  readonly sent: (written: Promise<number>) => void;
  /** Gives each put its revision: reactions to a promise run in the order in which they were added. */
  readonly nextRevision: (first: number) => number;
  bytes: number;
}

export class PutBatcher {
  readonly #propose: (command: Command, options: CallOptions) => Promise<number>;
  #open: Puts | undefined;
  #outstanding = 0;

  constructor(propose: (command: Command, options: CallOptions) => Promise<number>) {
    this.#propose = propose;
  }

  /** @throws CodedError ERR_OVERLOADED */
  put(key: string, value: StoredValue, timeoutMs: number): Promise<number> {
    if (this.#outstanding >= outstandingMax)
      throw new CodedError('ERR_OVERLOADED', `${outstandingMax} puts are outstanding`, { outstandingMax });
    const puts = this.#open?.timeoutMs === timeoutMs ? this.#open : this.#begin(timeoutMs);
    this.#outstanding += 1;
    puts.keys.push(key);
    puts.values.push(value);
    puts.bytes += key.length + sizeOf(value);
    if (puts.keys.length === putsMax || puts.bytes >= bytesMax) this.flush();
    return puts.written.then(puts.nextRevision);
  }

  /** To be called before any other command, so that commands are sent in the order of their calls. */
  flush(): void {
    if (this.#open === undefined) return;
    const { keys, values, timeoutMs, sent } = this.#open;
    this.#open = undefined;
    sent(
      this.#propose([commandKind.putAll, keys, values], { timeoutMs }).finally(() => {
        this.#outstanding -= keys.length;
      }),
    );
  }

  #begin(timeoutMs: number): Puts {
    this.flush();
    void Promise.resolve().then(() => this.flush());
    let sent: Puts['sent'] = () => undefined;
    const written = new Promise<number>((resolve) => {
      sent = resolve;
    });
    let answered = 0;
    this.#open = {
      timeoutMs,
      keys: [],
      values: [],
      written,
      sent,
      nextRevision: (first) => first + answered++,
      bytes: 0,
    };
    return this.#open;
  }
}
