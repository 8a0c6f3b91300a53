/** A travel agency whose steps write `+hotel` into a log when they take effect, and whose undos write `-hotel`. */
import { defineWorkflow, type Flow, NonRetryableError, type StepContext } from '@quorate/services';
import type { Shop } from './contract.ts';

export type Trip = (flow: Flow<ReturnType<typeof newAgency>['steps']>) => unknown;

export function newAgency(shop: Shop) {
  const log: string[] = [];
  const after = async (ms: number, line: string): Promise<void> => {
    await shop.sleep(ms);
    log.push(line);
  };
  const book = (_: StepContext, what: string, ms = 0, _undoMs = 0) => after(ms, `+${what}`);
  const unbook = (_: StepContext, what: string, _ms = 0, undoMs = 0) => after(undoMs, `-${what}`);
  const steps = {
    book: { run: book, undo: unbook },
    bookForGood: { run: book, undo: () => Promise.reject(new NonRetryableError('no refund')) },
    say: (_: StepContext, text: string) => after(0, text),
    decline: (_: StepContext, ms = 0) =>
      shop.sleep(ms).then(() => Promise.reject(new NonRetryableError('declined'))),
    busy: {
      run: () => after(0, 'busy').then(() => Promise.reject(new Error('busy'))),
      backoff: { delayMs: 5_000 },
    },
  };
  return { log, steps };
}

/** Opens a worker, and starts the run `a`. */
export async function startTrip(shop: Shop, trip: Trip) {
  const { log, steps } = newAgency(shop);
  const definition = defineWorkflow({ steps, run: trip });
  const runs = await shop.open(definition);
  const run = runs.at('a');
  await run.start();
  return {
    log,
    runs,
    run,
    definition,
    until: (expected: object) => shop.until(() => runs.get('a'), expected),
  };
}

/** For a `catch`: the code of the error, or else its message. */
export const reasonOf = ({ code, message }: Error & { code?: unknown }): string => `${code ?? message}`;
