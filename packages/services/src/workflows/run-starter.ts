/** Starts runs, and gives each the unique id from which the keys of its steps come. */
import type { CallOptions } from '@quorate/consensus';
import { activeTrace } from '../tracing.ts';
import type { Verdict } from './client-methods.ts';
import { fromPayload, type Payload, printOf } from './run-format.ts';
import type { RunActors } from './run-reader.ts';

export class RunStarter {
  readonly #runs: RunActors;
  /** In a simulation it comes from the seed. */
  readonly #nonce: string;
  #starts = 0;

  constructor(runs: RunActors, nonce: string) {
    this.#runs = runs;
    this.#nonce = nonce;
  }

  /** @param version that of the code which gave the input. With 0, the first worker sets it */
  start(id: string, input: Payload, version: number, options: CallOptions): Promise<Verdict> {
    const runId = printOf([this.#nonce, ++this.#starts]);
    return this.#runs
      .at(id, options)
      .start(runId, printOf(fromPayload(input)), input, activeTrace() ?? '', version);
  }
}
