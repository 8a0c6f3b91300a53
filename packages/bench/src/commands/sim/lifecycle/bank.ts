/** Money that moves between actors of two definitions without `version`. Both ends record each payment. */
import { isDeepStrictEqual } from 'node:util';
import type { Cluster } from '@quorate/cluster';
import { CodedError } from '@quorate/core';
import {
  type CollectionOwner,
  type DurableActorDefinition,
  DurableActors,
  defineDurableActor,
} from '@quorate/services';
import { oneOf } from '@quorate/simulation/internal';
import { historyCollections, mismatchOf, recordLast } from './history.ts';
import type { Write } from './ledger.ts';
import { isFromOutage } from './outage.ts';
import { NotYet, type Run } from './run.ts';

/** There are few accounts, so that processes compete for them. Two of them share a definition. */
const definitionOf = { ada: 'checking', bob: 'checking', eve: 'savings' } as const;
type Owner = keyof typeof definitionOf;
const owners = Object.keys(definitionOf) as Owner[];

type Payment = readonly [write: string, part: number, pair: string, amount: number];

interface Account {
  balance: number;
  sent: Payment[];
  received: Payment[];
  /** Both in their order, in seeds with a history. */
  booked?: string[];
}

type Methods = {
  pay(actor: never, write: string): Payment[];
  credit(actor: never, payment: Payment): void;
};
type Collections = typeof historyCollections;
type Definition = DurableActorDefinition<Account, Methods, Collections>;
type Accounts = Record<(typeof definitionOf)[Owner], DurableActors<Account, Methods, Collections>>;

/** Each run of `pay` draws another receiver and other amounts, and each release splits and sizes them differently. */
export function accountsOf(release: number, run: Run): Definition {
  const { noise, outage, workTime, world } = run;
  /** Even a run that will not count must see collections that agree with its state. */
  const book = (
    account: Account,
    collections: CollectionOwner<Collections>['collections'],
    payment: Payment,
  ): void => {
    if (!run.has('history')) return;
    account.booked = [...(account.booked ?? []), `${payment}`];
    recordLast(collections, account.booked);
    const mismatch = mismatchOf(collections, account.booked);
    if (mismatch !== undefined) world.violated(mismatch);
  };
  return defineDurableActor({
    state: { balance: 0, sent: [], received: [] } as Account,
    collections: historyCollections,
    methods: {
      pay({ id, state, collections, send }, write: string) {
        const to = oneOf(
          noise,
          owners.filter((owner) => owner !== id),
        );
        const payments = Array.from({ length: 2 + (release % 2) }, (_, part) => {
          const amount = 100 * release + 1 + noise.below(99);
          const payment: Payment = [write, part, `${id} to ${to}`, amount];
          state.balance -= amount;
          state.sent.push(payment);
          book(state, collections, payment);
          send<Definition>(definitionOf[to], to).credit(payment);
          return payment;
        });
        workTime.spendInHandler();
        outage.mayFail(write);
        return payments;
      },
      credit({ state, collections }, payment: Payment) {
        state.balance += amountOf(payment);
        state.received.push(payment);
        book(state, collections, payment);
        workTime.spendInHandler();
        outage.mayFail(nameOf(payment));
      },
    },
  });
}

export class Bank {
  readonly #run: Run;
  readonly #accounts: Accounts;
  /** What this process has got by following each history. */
  readonly #followed = new Map<Owner, string[]>();

  static async open(run: Run, cluster: Cluster, release: number): Promise<Bank> {
    const open = (name: string) => DurableActors.open(cluster, name, accountsOf(release, run));
    return new Bank(run, { checking: await open('checking'), savings: await open('savings') });
  }

  private constructor(run: Run, accounts: Accounts) {
    this.#run = run;
    this.#accounts = accounts;
    if (run.has('history')) for (const owner of owners) run.background(this.#follow(owner));
  }

  async pay(write: Write): Promise<void> {
    const payer = payerOf(write);
    try {
      write.result = await this.#accounts[definitionOf[payer]].at(payer).pay(write.id);
    } catch (error) {
      // A caller that gets the error of a handler is told that nothing was paid.
      if (isFromOutage(error)) write.result = [];
      throw error;
    }
  }

  /** Exactly one run of the handler counts, and it is the one whose result the caller got. */
  async hasPaid(write: Write): Promise<boolean> {
    const { sent } = await this.#read(payerOf(write));
    const payments = sent.filter(([id]) => id === write.id);
    if (payments.length > 0 && !isDeepStrictEqual(payments, write.result ?? payments))
      throw new Error(`${write.id} has made other payments than its caller was told`);
    return payments.length > 0;
  }

  /** Checks the order of each pair, and the sum. @throws NotYet while money is in transit */
  async reconcile(): Promise<void> {
    const accounts = await Promise.all(owners.map((owner) => this.#read(owner)));
    const sent = accounts.flatMap((account) => account.sent);
    const received = accounts.flatMap((account) => account.received);
    requireOnce(sent, 'sent');
    requireOnce(received, 'received');
    // The ledger forgets a transfer if a recovery announces that one of its ends may be lost.
    const known = new Set(this.#run.ledger.writes.map(({ id }) => id));
    const isKnown = ([id]: Payment) => known.has(id);
    requireDelivered(sent.filter(isKnown), received.filter(isKnown));
    const forgotten = (payments: Payment[]) => sum(payments.filter((one) => !isKnown(one)).map(amountOf));
    const total = sum(accounts.map(({ balance }) => balance)) + forgotten(sent) - forgotten(received);
    if (total !== 0) throw new Error(`the balances add up to ${total} instead of 0`);
    for (const [owner, followed] of this.#followed) {
      const { booked = [] } = accounts[owners.indexOf(owner)] as Account;
      if (followed.length < booked.length) throw new NotYet(`following ${owner} is behind`);
      if (booked.some((payment, at) => payment !== followed[at]))
        throw new Error(`following ${owner} has yielded other payments than the account has`);
    }
  }

  /** One subscription has to outlast every fault, until its cluster stops. */
  async #follow(owner: Owner): Promise<void> {
    const followed: string[] = [];
    this.#followed.set(owner, followed);
    try {
      for await (const [number, payment] of this.#accounts[definitionOf[owner]].entries(owner, 'history', {
        follow: true,
      })) {
        if (number !== followed.length)
          throw new Error(`following ${owner} has yielded ${number} in place of ${followed.length}`);
        followed.push(payment);
      }
    } catch (error) {
      if (!(error instanceof CodedError)) throw error;
      this.#run.trace(`following ${owner} ends with ${error.code}`);
    }
  }

  async #read(owner: Owner): Promise<Account> {
    return (await this.#accounts[definitionOf[owner]].get(owner)) ?? { balance: 0, sent: [], received: [] };
  }
}

const payerOf = ({ number }: Write): Owner => owners[number % owners.length] as Owner;
const nameOf = ([write, part]: Payment): string => `part ${part} of ${write}`;
const pairOf = ([, , pair]: Payment): string => pair;
const amountOf = ([, , , amount]: Payment): number => amount;
const sum = (amounts: number[]): number => amounts.reduce((total, amount) => total + amount, 0);

function requireOnce(payments: readonly Payment[], verb: string): void {
  const twice = payments.map(nameOf).find((name, at, names) => names.indexOf(name) < at);
  if (twice !== undefined) throw new Error(`${twice} was ${verb} twice`);
}

/** The accounts are read at different moments, so either end of a pair may be ahead. */
function requireDelivered(allSent: readonly Payment[], allReceived: readonly Payment[]): void {
  for (const pair of new Set([...allSent, ...allReceived].map(pairOf))) {
    const sent = allSent.filter((one) => pairOf(one) === pair);
    const received = allReceived.filter((one) => pairOf(one) === pair);
    for (const [at, payment] of received.slice(0, sent.length).entries())
      if (!isDeepStrictEqual(payment, sent[at]))
        throw new Error(`the payment [${payment}] has arrived in place of [${sent[at]}]`);
    if (sent.length !== received.length)
      throw new NotYet(`${received.length} of ${sent.length} payments from ${pair} have arrived`);
  }
}
