/** The moves that the app and the actors share. Each draws its details from the seed and records itself. */
import {
  type ActorRef,
  type AskOptions,
  CodedError,
  type MethodCall,
  type Random,
  type RestartPolicy,
  type SpawnOptions,
  streams,
  transfer,
} from '@quorate/core';
import { failureOf, Journal, type Life, leftCode, type Message, never, type Plan } from './journal.ts';

export const patienceMs = 600_000;

const policies: readonly (RestartPolicy | undefined)[] = [
  undefined,
  { max: 1, withinMs: 1_000 },
  { max: 1, withinMs: 1_000, beyond: 'escalate' },
  { max: 0, withinMs: 1_000, beyond: 'escalate' },
  { max: 20, withinMs: 1_000, backoffMs: 1, backoffMsMax: 20 },
];

const mailboxes: readonly SpawnOptions['mailbox'][] = [
  { capacity: 2 },
  { capacity: 2, overflow: 'drop-newest' },
  { capacity: 2, overflow: 'drop-oldest' },
];

type Method = { run(id: number, numbers: Float64Array): Iterable<unknown> };
/** A message as it is sent. */
export type Body = number | MethodCall<Method>;

/** Moves by name, each with its weight. */
export type Moves = Readonly<Record<string, readonly [weight: number, move: () => unknown]>>;

export class Script {
  readonly journal = new Journal();
  readonly random: Random;
  /** The addresses that have been spawned. Some of them have ended. */
  readonly addresses: string[] = ['a/nobody'];

  /** Whether the run also draws buffers, signals, streams and interruptions. */
  readonly isFull: boolean;

  constructor(random: Random, isFull: boolean) {
    this.isFull = isFull;
    this.random = random;
  }

  pick<T>(choices: readonly T[]): T {
    return choices[this.random.below(choices.length)] as T;
  }

  /** Draws nothing unless the run is full, so that the stored seeds keep their programs. */
  extra(chance: number): boolean {
    return this.isFull && this.random.chance(chance);
  }

  /** An array that is short or long, and copied or moved. */
  numbersOf(value: number): Float64Array {
    const numbers = new Float64Array(this.pick([2, 2, 4_096])).fill(value);
    return this.random.chance(0.5) ? transfer(numbers) : numbers;
  }

  pickMove(moves: Moves): () => unknown {
    return this.pick(Object.values(moves).flatMap(([weight, move]) => Array(weight).fill(move)));
  }

  /** Prefers recent addresses, which are more likely to be in use. */
  pickAddress(): string {
    return this.pick(this.random.chance(0.7) ? this.addresses.slice(-4) : this.addresses);
  }

  plan(place: Pick<Plan, 'parent' | 'pool'>): { turns: 'sequential' | 'interleaved'; options: SpawnOptions } {
    const turns = this.pick(['sequential', 'interleaved'] as const);
    const restart = this.pick(policies);
    const mailbox = this.random.chance(0.2) ? this.pick(mailboxes) : undefined;
    const plan = {
      ...place,
      isSequential: turns === 'sequential',
      hasSmallMailbox: mailbox !== undefined,
      escalates: restart?.beyond === 'escalate',
    };
    const argument = this.journal.plans.push(plan) - 1;
    return { turns, options: { argument, ...(restart && { restart }), ...(mailbox && { mailbox }) } };
  }

  tell(sender: Life | 'app', ref: ActorRef): void {
    ref.tell(this.#bodyOf(this.#message({ kind: 'tell', sender, to: ref.address, isPatient: false })));
  }

  /** @param abortWhen the ask is aborted when this resolves */
  ask(sender: Life | 'app', ref: ActorRef, timeoutMs: number, abortWhen?: Promise<void>): Promise<unknown> {
    const message = this.#message({
      kind: 'ask',
      sender,
      to: ref.address,
      isPatient: timeoutMs === patienceMs,
      ...(this.extra(0.3) && { items: { yielded: 0, read: [] } }),
    });
    const aborting = new AbortController();
    void abortWhen?.then(() => {
      message.abortedAt = this.journal.now();
      aborting.abort();
    });
    const options = { timeoutMs, ...(abortWhen && { signal: aborting.signal }) };
    const reply = message.items ? this.#read(message, ref, options) : ref.ask(this.#bodyOf(message), options);
    reply.then(
      (value) => Object.assign(message, { outcome: { value }, settledAt: this.journal.now() }),
      (error) => Object.assign(message, { outcome: failureOf(error), settledAt: this.journal.now() }),
    );
    return reply;
  }

  async stop(caller: Life | 'app', target: string, call: () => Promise<void>): Promise<void> {
    const stop = { ...this.journal.begin(), caller, target };
    this.journal.stops.push(stop);
    await call().finally(() => {
      stop.until = this.journal.now();
    });
  }

  #bodyOf({ id }: Message): Body {
    return this.extra(0.4) ? ['run', id, this.numbersOf(id)] : id;
  }

  /** Reads a stream at an uneven pace, and may leave it. */
  async #read(message: Message, ref: ActorRef, options: AskOptions): Promise<unknown> {
    const { random, journal } = this;
    let reply: unknown;
    for await (const item of streams(ref as ActorRef<MethodCall<Method>>, options).run(
      message.id,
      this.numbersOf(message.id),
    )) {
      if (item instanceof Float64Array) message.items?.read.push(item.at(-1) ?? -1);
      else reply = item;
      // The clock is the app's, and must not resume a reader whose thread has ended.
      if (message.sender === 'app' && random.chance(0.15))
        await new Promise<void>((resolve) => journal.clock.after(random.below(10), resolve));
      if (random.chance(0.03)) {
        message.abortedAt = journal.now();
        throw new CodedError(leftCode, 'the reader leaves');
      }
    }
    return reply;
  }

  #message(given: Pick<Message, 'kind' | 'sender' | 'to' | 'isPatient' | 'items'>): Message {
    const { journal } = this;
    const message: Message = {
      ...given,
      id: journal.messages.length,
      sentAt: journal.now(),
      handlings: [],
      deadLetters: [],
      arrivedAt: never,
      abortedAt: never,
      settledAt: never,
      wasStashed: false,
    };
    journal.messages.push(message);
    return message;
  }
}
