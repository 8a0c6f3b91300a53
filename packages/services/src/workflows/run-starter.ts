/** Gives each start of a run the unique id from which the keys of its steps come. */
import { activeTrace } from '../tracing.ts';
import type { ClientsStart } from './client-methods.ts';
import { fromPayload, type Payload, printOf } from './run-format.ts';

export class RunStarter {
  /** In a simulation it comes from the seed. */
  readonly #nonce: string;
  #starts = 0;

  constructor(nonce: string) {
    this.#nonce = nonce;
  }

  /** @param version that of the code which gave the input. With 0, the first worker sets it */
  argumentsFor(input: Payload, version: number): ClientsStart {
    const runId = printOf([this.#nonce, ++this.#starts]);
    return [runId, printOf(fromPayload(input)), input, activeTrace() ?? '', version];
  }
}
