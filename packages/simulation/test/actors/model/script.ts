/** The moves that the app and the actors share. Each draws its details from the seed and records itself. */
import type { ActorRef, Random, RestartPolicy, SpawnOptions } from '@quorate/core';
import { failureOf, Journal, type Life, type Message, never, type Plan } from './journal.ts';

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

/** Moves by name, each with its weight. */
export type Moves = Readonly<Record<string, readonly [weight: number, move: () => unknown]>>;

export class Script {
  readonly journal = new Journal();
  readonly random: Random;
  /** The addresses that have been spawned. Some of them have ended. */
  readonly addresses: string[] = ['a/nobody'];

  constructor(random: Random) {
    this.random = random;
  }

  pick<T>(choices: readonly T[]): T {
    return choices[this.random.below(choices.length)] as T;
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
    ref.tell(this.#message({ kind: 'tell', sender, to: ref.address, isPatient: false }).id);
  }

  /** @param abortWhen the ask is aborted when this resolves */
  ask(sender: Life | 'app', ref: ActorRef, timeoutMs: number, abortWhen?: Promise<void>): Promise<unknown> {
    const message = this.#message({
      kind: 'ask',
      sender,
      to: ref.address,
      isPatient: timeoutMs === patienceMs,
    });
    const aborting = new AbortController();
    void abortWhen?.then(() => {
      message.abortedAt = this.journal.now();
      aborting.abort();
    });
    const reply = ref.ask(message.id, { timeoutMs, ...(abortWhen && { signal: aborting.signal }) });
    reply.then(
      (value) => Object.assign(message, { outcome: { value } }),
      (error) => Object.assign(message, { outcome: failureOf(error) }),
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

  #message(given: Pick<Message, 'kind' | 'sender' | 'to' | 'isPatient'>): Message {
    const { journal } = this;
    const message: Message = {
      ...given,
      id: journal.messages.length,
      sentAt: journal.now(),
      handlings: [],
      deadLetters: [],
      arrivedAt: never,
      abortedAt: never,
      wasStashed: false,
    };
    journal.messages.push(message);
    return message;
  }
}
