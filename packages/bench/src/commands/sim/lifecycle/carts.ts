/**
 * Calls with an idempotency key, which several processes make at once and repeat later. Each run of a handler draws
 * another receipt, so a second run that counts shows both in the answers and in the effects.
 */
import { CodedError, hasCode } from '@quorate/core';
import {
  type DurableActorDefinition,
  type DurableActors,
  defineDurableActor,
  type Kv,
} from '@quorate/services';
import { oneOf, type Process } from '@quorate/simulation/internal';
import type { Write } from './ledger.ts';
import { isFromOutage } from './outage.ts';
import { describeError, type Run } from './run.ts';

interface Cart {
  receipts: string[];
}

const keyedMethods = ['add', 'addSlowly', 'notify', 'checkOut'] as const;
type KeyedMethod = (typeof keyedMethods)[number];
type Methods = Record<KeyedMethod, (actor: never, write: string) => string> & {
  keep(actor: never, receipt: string): void;
};
type Definition = DurableActorDefinition<Cart, Methods>;

const slowMs = 300;
const archive = 'archive';

/** @param task stores its input as a key below `done/` */
export function cartsOf({ noise, outage, workTime, world }: Run, task: URL): Definition {
  const issue = (write: string, record: (receipt: string) => unknown): string => {
    const receipt = `${write}/${noise.below(2 ** 32)}`;
    record(receipt);
    outage.mayFail(write);
    return receipt;
  };
  return defineDurableActor({
    state: { receipts: [] } as Cart,
    tasks: { confirm: task },
    methods: {
      add: ({ state }, write: string) => issue(write, (receipt) => state.receipts.push(receipt)),
      addSlowly({ state }, write: string) {
        world.spend(slowMs);
        return issue(write, (receipt) => state.receipts.push(receipt));
      },
      // These two can leave the actor as they found it, so that only the key tells a second run from the first.
      notify({ enqueue }, write: string) {
        workTime.spendInHandler();
        return issue(write, (receipt) => enqueue('confirm', receipt));
      },
      checkOut({ remove, send }, write: string) {
        workTime.spendInHandler();
        remove();
        return issue(write, (receipt) => send<Definition>('carts', archive).keep(receipt));
      },
      keep: ({ state }, receipt: string) => void state.receipts.push(receipt),
    },
  });
}

interface CartsParts {
  readonly run: Run;
  readonly process: Process;
  readonly kv: Kv;
  readonly actors: DurableActors<Cart, Methods>;
}

export class Carts {
  readonly #parts: CartsParts;

  constructor(parts: CartsParts) {
    this.#parts = parts;
    const { run, process } = parts;
    run.repeaters.set(process, (write) => this.#tryCall(write));
  }

  async make(write: Write): Promise<void> {
    const { run, actors } = this.#parts;
    const { noise } = run;
    const { method, cart } = this.#targetOf(write);
    if (method === 'checkOut' && noise.chance(0.5)) await actors.at(cart).keep('an item');
    for (const [process, repeat] of run.repeaters) {
      if (!process.isRunning) continue;
      const delayMs = noise.next() * oneOf(noise, [0, 10, 2 * slowMs]);
      process.clock.after(delayMs, () => run.background(repeat(write)));
    }
    await this.#call(write);
  }

  /** Repeats the call, whether or not its first caller has learned the outcome. */
  async has(write: Write): Promise<boolean> {
    if (write.acknowledgedMs !== undefined) {
      await this.#call(write);
      if (this.#parts.run.noise.chance(0.2)) await this.#requireConflict(write);
    } else if (!write.isGivenUp) await this.#tryCall(write);
    const { method } = this.#targetOf(write);
    // A job or a message may still be on its way.
    return (await this.hasEffect(write)) || method === 'notify' || method === 'checkOut';
  }

  async hasEffect(write: Write): Promise<boolean> {
    const receipts = await this.#receiptsOf(write);
    if (receipts.length > 1) throw new Error(`${write.id} has taken effect ${receipts.length} times`);
    if (receipts.some((receipt) => receipt !== (write.result ?? receipt)))
      throw new Error(`${write.id} has had another effect than its callers were told`);
    return receipts.length > 0;
  }

  async #call(write: Write): Promise<void> {
    const wasAnswered = write.result !== undefined;
    const receipt = await this.#send(write, write.id).catch((error: unknown) => {
      const isWrong = isFromOutage(error)
        ? wasAnswered
        : hasCode(error, 'ERR_CONFLICT') || hasCode(error, 'ERR_COMMAND_FAILED');
      throw isWrong ? new Error(`a repetition of ${write.id} has failed: ${describeError(error)}`) : error;
    });
    write.result ??= receipt;
    if (receipt !== write.result) throw new Error(`${write.id} has got two different answers`);
  }

  async #tryCall(write: Write): Promise<void> {
    await this.#call(write).catch((error: unknown) => {
      if (!(error instanceof CodedError)) throw error;
    });
  }

  async #requireConflict(write: Write): Promise<void> {
    try {
      await this.#send(write, 'another argument');
    } catch (error) {
      if (hasCode(error, 'ERR_CONFLICT')) return;
      if (!isFromOutage(error)) throw error;
    }
    throw new Error(`the key of ${write.id} was accepted with another argument`);
  }

  #send(write: Write, argument: string): Promise<string> {
    const { method, cart } = this.#targetOf(write);
    return this.#parts.actors.at(cart, { idempotencyKey: write.id })[method](argument);
  }

  async #receiptsOf(write: Write): Promise<string[]> {
    const { kv, actors } = this.#parts;
    const { method, cart } = this.#targetOf(write);
    if (method === 'notify') {
      const receipts: string[] = [];
      for await (const { key } of kv.list(`done/${write.id}/`)) receipts.push(key.slice('done/'.length));
      return receipts;
    }
    const { receipts = [] } = (await actors.get(method === 'checkOut' ? archive : cart)) ?? {};
    return receipts.filter((receipt) => receipt.startsWith(`${write.id}/`));
  }

  /** Calls with different keys compete for two actors, one of which keeps being removed. Others have their own. */
  #targetOf({ id }: Write): { method: KeyedMethod; cart: string } {
    const random = this.#parts.run.random.fork(id);
    const method = oneOf(random, keyedMethods);
    return { method, cart: oneOf(random, [id, method === 'checkOut' ? 'removed' : 'shared']) };
  }
}
