/**
 * Paced calls, reads, queries, transactions, sagas and workflows at three instances, while a seed chooses what happens to them and to the
 * database. The first instance is behind pgbouncer, and only the last one opens its workflow without `eager`.
 */
import { cpSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';
import { isDeepStrictEqual } from 'node:util';
import { type Random, seededRandom } from '@quorate/core';
import type { Address } from '../../../../storage/test/stores/postgres/address.ts';
import { Child } from '../child.ts';
import { coresUsed } from '../cpu-time.ts';
import { dumpOf } from '../dumps.ts';
import {
  breaksIn,
  eventually,
  makeSynchronous,
  onRows,
  patient,
  type RealPostgres,
  Site,
  times,
  until,
} from '../site.ts';
import { ListLoad, type Performer } from './list-load.ts';
import {
  type Cause,
  type Operation,
  type Page,
  type Tally,
  type Trails,
  trailOfFate,
  trailOfLodging,
  violationsOf,
  wrongPages,
  wrongTrails,
} from './verdict.ts';

export const allFaults = ['kill', 'freeze', 'cut', 'lose answers', 'crash', 'promote', 'restore'] as const;
/** The last two leave one instance alone until it guesses. */
type Fault = (typeof allFaults)[number] | 'leave' | 'doze';

export interface AuditPlan {
  readonly seed: number;
  /** Every fault happens at least once, however short this is. */
  readonly seconds: number;
  readonly faults: readonly Fault[];
  /** SQL that plants a bug. */
  readonly plant?: string;
  /** The build of another release, which the instances run at first. */
  readonly release?: string;
  /** Runs under the load, before the faults. */
  prelude?(run: Pick<Audit, 'primary' | 'relaunch' | 'lists'>): Promise<void>;
}

const [instances, callers, pauseMsMax, orderPauseMsMax] = [3, 2, 500, 2_000];
const coresMax = 0.45;
/** The actors change, so that their lists stay short. */
const [tokensPerGeneration, talliesPerGeneration] = [400, 4];
/** A call of a tally sends a message from `account`, a job names its task, a direct turn has a lease, and most other commits take messages. */
const textsOfCommits = ['account', '"state"', 'account', 'account', 'ship', 'direct'];
const refusals = ['ERR_NO_QUORUM', 'ERR_OVERLOADED'];

class Audit {
  readonly histories = new Map<string, Operation[]>();
  readonly violations: string[] = [];
  readonly counts: Record<string, number> = {};
  readonly lists = new ListLoad(sleep);
  isOver = false;
  primary: RealPostgres;
  /** As the server names it. */
  version = '';
  readonly #site: Site;
  readonly #address: Address;
  readonly #pooledAddress: Address;
  /** It outlasts the primaries. */
  readonly #folder: string;
  #pooler: { readonly port: number } | undefined;
  readonly #causes = new Map<string, Cause>();
  /** By generation. */
  readonly #pages = new Map<string, Page[]>();
  readonly #children: Child[] = [];
  readonly #releases: (string | undefined)[] = [];
  /** Those that have acknowledged a call since the last {@link relaunch}. */
  readonly #serving = new Set<Child>();
  #standby: RealPostgres | undefined;
  #tokens = 0;
  #trips = 0;
  #isResting = false;

  constructor(
    site: Site,
    primary: RealPostgres,
    [address, pooledAddress]: readonly [Address, Address],
    folder: string,
  ) {
    this.#site = site;
    this.primary = primary;
    this.#address = address;
    this.#pooledAddress = pooledAddress;
    this.#folder = folder;
    writeFileSync(join(folder, 'attempts'), '');
  }

  /** Ends all connections, and leads new ones to the primary. */
  async reconnect(): Promise<void> {
    this.#pooler ??= await this.primary.startPooler();
    this.#address.leadTo(this.primary);
    this.#pooledAddress.leadTo(this.#pooler);
  }

  async addStandby(): Promise<void> {
    this.#standby = this.#site.own(await this.primary.startStandby());
    await makeSynchronous(this.primary);
  }

  /**
   * The instances of that release run a copy of this app. They use their own `instance.mjs`, which knows the names of their
   * packages, and their own task, which has to be inside their root.
   */
  install(release: string): void {
    cpSync(import.meta.dirname, join(this.#folder, 'audit'), { recursive: true });
    rmSync(join(this.#folder, 'audit/order.mjs'));
    for (const part of ['modules', 'audit/order.mjs'])
      symlinkSync(join(release, 'packages/services/test/rows', part), join(this.#folder, part));
    symlinkSync(join(release, 'node_modules'), join(this.#folder, 'node_modules'));
  }

  /** @param release the one that was installed, or undefined for this one */
  async launch(at: number, release: string | undefined): Promise<void> {
    const folder = release ? pathToFileURL(`${this.#folder}/`) : new URL('../', import.meta.url);
    const postgres = onRows(at === 0 ? this.#pooledAddress : this.#address);
    const env = { ATTEMPTS: join(this.#folder, 'attempts'), EAGER: `${at < instances - 1}` };
    const child = this.#site.own(new Child(postgres, new URL('./audit/app.mjs', folder), env, folder));
    await child.ready;
    this.#children[at] = child;
    this.#releases[at] = release;
  }

  /** Kills an instance, starts another, and waits until each has served the load. */
  async relaunch(at: number, release: string | undefined): Promise<void> {
    await this.#children[at]?.[Symbol.asyncDispose]();
    await this.launch(at, release);
    this.#serving.clear();
    await eventually(async () => {
      if (!this.#children.every((child) => this.#serving.has(child)))
        throw new Error('an instance serves no call');
    });
  }

  /** Two operations on one actor begin together, so that a light load has conflicts too. */
  async keepCalling(random: Random): Promise<void> {
    for (; !this.isOver; await sleep(random.below(pauseMsMax))) {
      if (this.#isResting) continue;
      const id = `${this.#generation}/${random.below(talliesPerGeneration)}`;
      await times(2, () => (random.chance(0.3) ? this.#read(id, random) : this.#add(id, random)));
    }
  }

  /** A page is a read of each tally of its generation, also of those that it lacks. */
  async keepQuerying(random: Random): Promise<void> {
    for (; !this.isOver; await sleep(random.below(pauseMsMax))) {
      const children = this.#children;
      if (this.#isResting || children.length === 0) continue;
      const [generation, beganAtMs] = [this.#generation, performance.now()];
      try {
        const child = children[random.below(children.length)] as Child;
        const page = await child.ask<Page>('query', generation, { timeoutMs: 2_000 });
        this.#pages.set(generation, [...(this.#pages.get(generation) ?? []), page]);
        this.#count('page');
        for (let at = 0; at < talliesPerGeneration; at++) {
          const id = `${generation}/${at}`;
          const { token, length = 0 } = page.tallies.find((one) => one.id === id) ?? {};
          this.#record(id, { kind: 'read', outcome: 'acknowledged', token, length, beganAtMs });
        }
      } catch (error) {
        const isRefused =
          (error as { code: string }).code === 'ERR_UPGRADE_PENDING' || this.#isRefusal(error);
        this.#count(`query ${isRefused ? 'refused' : 'unknown'}`);
      }
    }
  }

  /** Three begin together, so that a light load has conflicts too. */
  async keepTransacting(random: Random): Promise<void> {
    for (; !this.isOver; await sleep(random.below(pauseMsMax)))
      if (!this.#isResting)
        await times(3, () => this.lists.performOne(random, () => this.#performer(random.below(instances))));
  }

  async keepOrdering(random: Random): Promise<void> {
    const fates = Object.entries(trailOfFate);
    for (let number = 0; !this.isOver; await sleep(random.below(orderPauseMsMax))) {
      if (this.#isResting) continue;
      const [id, [fate, trail]] = [
        `order ${++number}`,
        fates[number % fates.length] as (typeof fates)[number],
      ];
      const placing = this.#any(random).ask('place', id, { timeoutMs: 2_000 }, fate);
      const [outcome] = await Promise.all([this.#outcomeOf(placing), this.#travel(this.#any(random))]);
      this.#causes.set(id, { outcome, trail });
      this.#count(`order ${outcome}`);
    }
  }

  async inflict(fault: Fault, random: Random): Promise<void> {
    const at = random.below(instances);
    const child = this.#children[at] as Child;
    this.#count(fault);
    // Each fault meets a turn of every instance.
    await Promise.all(this.#children.map((one) => this.#travel(one)));
    if (fault === 'kill') {
      await child[Symbol.asyncDispose]();
      await this.#checkWakes();
      await this.launch(at, this.#releases[at]);
    } else if (fault === 'freeze') {
      child.signal('SIGSTOP');
      await sleep(random.below(random.chance(0.2) ? 12_000 : 3_000));
      child.signal('SIGCONT');
    } else if (fault === 'crash') await this.primary.restart();
    else if (fault === 'promote') await this.#promote();
    else if (fault === 'restore') await this.#restore();
    else if (fault === 'leave' || fault === 'doze') await this.#leaveAlone(fault, random);
    else
      for (const text of textsOfCommits) {
        if (fault === 'cut') await this.reconnect();
        else for (const address of [this.#address, this.#pooledAddress]) address.loseAnswerTo(text);
        await sleep(random.below(600));
      }
    // Every instance has to serve again, and then the load gets some time.
    await Promise.all(this.#children.map((one) => one.ask('call', 'probe', patient, 'look')));
    await sleep(500 + random.below(2_000));
  }

  /** A long run keeps to its share of a core by pauses, so that each fault still meets the full load. */
  async rest(endMs: number): Promise<void> {
    const isAhead = (): boolean => performance.now() < endMs && coresUsed() > coresMax;
    if (!isAhead()) return;
    this.#isResting = true;
    for (let seconds = 0; seconds < 30 && isAhead(); seconds++) await sleep(1_000);
    this.#isResting = false;
    await sleep(orderPauseMsMax);
  }

  async judge(): Promise<void> {
    const reader = this.#children[0] as Child;
    for (const [id, history] of this.histories) {
      const final = await reader.ask<Tally | undefined>('get', id, patient);
      for (const line of violationsOf(history, final ?? { tokens: [], waiting: [], passed: [] }))
        this.violations.push(`${id}: ${line}`);
      this.#causes.set(id, { outcome: 'acknowledged', trail: final?.tokens ?? [] });
    }
    await this.#judgePages();
    if (this.violations.length === 0)
      this.violations.push(...(await this.lists.violations(this.#performer(0))));
    // Messages and jobs may still be on their way. A run that has already failed does not wait for them.
    const deadlineMs = performance.now() + (this.violations.length === 0 ? patient.timeoutMs : 0);
    const check = async () => wrongTrails(this.#causes, await reader.ask<Trails>('trails'));
    while ((await check()).length > 0 && performance.now() < deadlineMs) await sleep(1_000);
    this.violations.push(...(await check()));
    if ((await breaksIn(this.primary)) > 0) this.violations.push('a break was recorded');
  }

  get #generation(): string {
    return `${Math.floor(this.#tokens / tokensPerGeneration)}`;
  }

  /** Each instance has a live query of the first generation, which must never go back, and has to reach the end. */
  async #judgePages(): Promise<void> {
    for (const pages of this.#pages.values()) this.violations.push(...wrongPages(pages));
    if (this.violations.length > 0) return;
    for (const child of this.#children)
      await eventually(async () => {
        const pages = await child.ask<Page[]>('livePages');
        const last = await child.ask<Page>('query', '0', patient);
        if (!isDeepStrictEqual(pages.at(-1), last)) throw new Error('a live query has missed a change');
        this.violations.push(...wrongPages(pages));
      }).catch((error: Error) => this.violations.push(error.message));
  }

  /** A timer without a wake would run only if its actor happened to be called or read, as the load here does. */
  async #checkWakes(): Promise<void> {
    const ids =
      await this.primary.sql(`SELECT encode(id, 'escape') FROM quorate.actor_states s WHERE timers <> ''
      AND NOT EXISTS (SELECT FROM quorate.actor_wakes w WHERE w.kind = s.kind AND w.id = s.id)`);
    for (const id of ids.split('\n')) if (id !== '') this.violations.push(`${id}: a timer has no wake`);
  }

  /** The first instance gets all the load, and meets a fault while it guesses. Then the others change what it remembers. */
  async #leaveAlone(how: 'leave' | 'doze', random: Random): Promise<void> {
    const [first, ...others] = this.#children as [Child, ...Child[]];
    this.#children.fill(first);
    // The load would wait for a frozen instance.
    await sleep(pauseMsMax);
    for (const one of others) how === 'doze' ? one.signal('SIGSTOP') : await one[Symbol.asyncDispose]();
    let id = '';
    const add = () => this.#add(id, random);
    const untilGuessed = () =>
      eventually(async () => {
        id = `${this.#generation}/${random.below(talliesPerGeneration)}`;
        await add();
        if ((await this.#pooledAddress.countSent('"guess"', add)) === 0) throw new Error('no guess was made');
        this.#count('guess');
      });
    for (const disturb of [() => this.#pooledAddress.loseAnswerTo('"guess"'), () => this.primary.restart()]) {
      await untilGuessed();
      await Promise.all([disturb(), add(), sleep(2_000)]);
    }
    await untilGuessed();
    await eventually(async () => {
      const transact = () => this.lists.performOne(random, () => this.#performer(0));
      if ((await this.#pooledAddress.countSent(['"guess"', '"link"'], transact)) === 0)
        throw new Error('no transaction was guessed');
    });
    if (how === 'leave') return void (await times(others.length, (at) => this.launch(at + 1, undefined)));
    for (const one of others) one.signal('SIGCONT');
    await this.#add(id, random, others[0]);
    await this.#read(id, random, first);
    this.#children.splice(1, others.length, ...others);
  }

  /** The instances reach the new primary once it has a synchronous standby of its own. */
  async #promote(): Promise<void> {
    await this.primary.stop();
    this.primary = this.#standby as RealPostgres;
    await this.primary.promote();
    await this.addStandby();
    this.#pooler = undefined;
    await this.reconnect();
  }

  /** The instances are cut off from before the dump, so it loses nothing, and they can confirm that. */
  async #restore(): Promise<void> {
    for (const address of [this.#address, this.#pooledAddress]) address.leadTo(undefined);
    await until(
      this.primary,
      "count(*) = 0 FROM pg_stat_activity WHERE usename = 'shop' AND state <> 'idle'",
    );
    const restore = await dumpOf(this.primary, 'quorate');
    await restore('--clean');
    await this.reconnect();
  }

  async #travel(child: Child): Promise<void> {
    const [id, limits] = [`trip ${++this.#trips}`, { timeoutMs: 2_000 }];
    const lodging = this.#trips % 2 === 0 ? 'hotel' : 'castle';
    const outcome = await this.#outcomeOf(child.ask('travel', id, limits, lodging));
    this.#causes.set(id, { outcome, trail: trailOfLodging[lodging] });
    this.#count(`trip ${outcome}`);
    if (outcome === 'acknowledged' && (await child.ask('isDirect', id, limits).catch(() => false)))
      this.#count('direct turn');
  }

  #outcomeOf(call: Promise<unknown>): Promise<Cause['outcome']> {
    return call.then(
      () => 'acknowledged',
      (error) => (this.#isRefusal(error) ? 'refused' : 'unknown'),
    );
  }

  /** A call with a key is repeated until it succeeds, and sometimes beyond that. */
  async #add(id: string, random: Random, at?: Child): Promise<void> {
    const [token, beganAtMs, hasKey] = [++this.#tokens, performance.now(), random.chance(0.4)];
    const options = {
      timeoutMs: random.chance(0.5) ? 1_000 : 15_000,
      ...(hasKey && { idempotencyKey: `${token}` }),
    };
    for (let isDone = false; !isDone; ) {
      try {
        const child = at ?? this.#any(random);
        const length = await child.ask<number>('call', id, options, 'add', token);
        this.#serving.add(child);
        this.#record(id, { kind: 'add', outcome: 'acknowledged', token, length, beganAtMs });
        isDone = !hasKey || random.chance(0.8);
      } catch (error) {
        const outcome = this.#isRefusal(error) && !hasKey ? 'refused' : 'unknown';
        this.#record(id, { kind: 'add', outcome, token, beganAtMs });
        isDone = !hasKey || this.isOver;
        await sleep(50);
      }
    }
  }

  /** @param caller set for a call at that instance */
  async #read(id: string, random: Random, caller?: Child): Promise<void> {
    const [child, beganAtMs] = [caller ?? this.#any(random), performance.now()];
    try {
      const state = await (caller === undefined && random.chance(0.5)
        ? child.ask<Tally | undefined>('get', id, {})
        : child.ask<Tally>('call', id, {}, 'look'));
      const { tokens = [] } = state ?? {};
      this.#record(id, {
        kind: 'read',
        outcome: 'acknowledged',
        token: tokens.at(-1),
        length: tokens.length,
        beganAtMs,
      });
    } catch (error) {
      this.#count(`read ${this.#isRefusal(error) ? 'refused' : 'unknown'}`);
    }
  }

  #isRefusal(error: unknown): boolean {
    const { code, message } = error as { code: string; message: string };
    if (![...refusals, 'ERR_OUTCOME_UNKNOWN'].includes(code)) this.violations.push(`${code}: ${message}`);
    return refusals.includes(code);
  }

  #performer(at: number): Performer {
    const child = this.#children[at] as Child;
    return {
      hasTransactions: this.#releases[at] === undefined,
      perform: (...given) => child.ask('perform', ...given),
    };
  }

  #any(random: Random): Child {
    return this.#children[random.below(instances)] as Child;
  }

  #record(id: string, operation: Omit<Operation, 'endedAtMs'>): void {
    const history = this.histories.get(id) ?? [];
    history.push({ ...operation, endedAtMs: performance.now() });
    this.histories.set(id, history);
    this.#count(`${operation.kind} ${operation.outcome}`);
  }

  #count(what: string): void {
    this.counts[what] = (this.counts[what] ?? 0) + 1;
  }
}

export async function audit({
  seed,
  seconds,
  faults,
  plant,
  release,
  prelude,
}: AuditPlan): Promise<Pick<Audit, 'violations' | 'counts' | 'lists' | 'version'>> {
  await using site = new Site();
  const random = seededRandom(seed);
  const first = await site.server();
  await first.set('wal_retrieve_retry_interval', '200');
  const folder = mkdtempSync(join(tmpdir(), 'quorate-audit-'));
  site.own({ [Symbol.asyncDispose]: async () => rmSync(folder, { recursive: true }) });
  const run = new Audit(site, first, [await site.address(first), await site.address(first)], folder);
  await run.reconnect();
  if (release !== undefined) run.install(release);
  run.version = await first.sql('SHOW server_version');
  if (faults.includes('promote')) await run.addStandby();
  await times(instances, (at) => run.launch(at, release));
  if (plant !== undefined) await first.sql(plant);
  const load = Promise.all([
    times(callers, (at) => run.keepCalling(random.fork(`caller ${at}`))),
    run.keepQuerying(random.fork('queries')),
    run.keepTransacting(random.fork('transactions')),
    run.keepOrdering(random.fork('orders')),
  ]);
  const endMs = performance.now() + 1_000 * seconds;
  try {
    await prelude?.(run);
    do {
      for (const left = [...faults]; left.length > 0; await run.rest(endMs))
        await run.inflict(left.splice(random.below(left.length), 1)[0] as Fault, random);
    } while (performance.now() < endMs && run.violations.length === 0);
  } finally {
    run.isOver = true;
    await load;
  }
  // A read would run the timers that the polls have missed.
  if (plant === undefined)
    await until(run.primary, "count(*) = 0 FROM quorate.actor_states WHERE timers <> ''");
  await run.judge();
  return run;
}
