/** The rows in the thread of a node: it opens the definitions without `version`, and answers the app's thread. */
import { CodedError, decodeCopy, hasCode, inTime, invariant, messageOf } from '@quorate/core';
import { pause, typedLimits } from '@quorate/core/internal';
import { answerSome } from '../../format/outcomes.ts';
import type { WallStamp } from '../../format/payload.ts';
import { handlerThreads } from '../../platform/handlers/handler-pool.ts';
import { loadDriver } from '../../platform/stores/postgres/pg-driver.ts';
import {
  notOnRows,
  type RowAnswer,
  type RowHome,
  type RowKind,
  type RowMessage,
  type RowSupport,
  rowSupportKey,
} from '../format/actor-rows.ts';
import type { Prefix } from '../log/open-prefix.ts';
import { Link, type LinkParts } from './link.ts';
import { PrefixRows } from './prefix-rows.ts';

export interface NodeRowsParts extends Omit<LinkParts, 'driver'> {
  readonly machines: { keys(): readonly string[]; load(key: string): Promise<object> };
  /** A tool runs no timers of actors that it has not opened. */
  readonly isTool: boolean;
}

/** What the rows need of the log. */
export interface RowsLog {
  /** Resolves when group 0 has caught up. */
  readonly prefix: Promise<Prefix>;
  hasGroup(name: string): boolean;
  stamp(): WallStamp;
}

const followEveryMs = 500;

export class NodeRows {
  readonly link: Link;
  readonly #parts: NodeRowsParts;
  readonly #opening = new Map<string, Promise<RowKind>>();
  readonly #kinds = new Map<string, RowKind>();
  /** The queries that can be cancelled, by their tickets. */
  readonly #queries = new Map<string, AbortController>();
  /** Both are set before the node gets its first message. */
  #log!: RowsLog;
  #rows!: Promise<PrefixRows>;
  #home: Promise<RowHome> | undefined;

  static async create(parts: NodeRowsParts): Promise<NodeRows> {
    return new NodeRows(parts, new Link({ ...parts, driver: await loadDriver() }));
  }

  private constructor(parts: NodeRowsParts, link: Link) {
    this.#parts = parts;
    this.link = link;
  }

  get problems(): string[] {
    return [...this.#kinds.values()].flatMap(({ problem }) => problem ?? []);
  }

  /** Timers run even if the app never opens their actors. */
  start(log: RowsLog): void {
    const { machines, isTool, instance } = this.#parts;
    this.#log = log;
    this.#rows = log.prefix.then((prefix) => new PrefixRows(this.link, prefix));
    const open = (key: string) =>
      this.#open(key).catch(async (error: unknown) => {
        // The failures of the log and of modules are reported elsewhere.
        await log.prefix;
        if (this.link.ended.aborted || hasCode(error, 'ERR_MODULE_INVALID')) return;
        instance.warn(`the timers of the actors "${key}" do not run in this instance: ${messageOf(error)}`);
      });
    void Promise.allSettled([this.#follow(), ...(isTool ? [] : machines.keys().map(open))]);
  }

  async receive(message: RowMessage): Promise<RowAnswer> {
    const { action, ticket = '' } = message;
    const query = action === 'query' && ticket !== '' ? new AbortController() : undefined;
    if (query !== undefined) this.#queries.set(ticket, query);
    try {
      return answerSome([null], await this.#serve(message, query?.signal));
    } catch (error) {
      if (!(error instanceof CodedError)) throw error;
      return { code: error.code, message: error.message, details: error.details };
    } finally {
      this.#queries.delete(ticket);
    }
  }

  /** For the clients of service actors, which reach only the log. @throws CodedError if it names actors in rows */
  admitGroup(name: string, stateMachine: unknown, timeoutMs: number): Promise<void> {
    const key = typeof stateMachine === 'string' ? stateMachine : null;
    return this.#within(timeoutMs, name, this.#requireOfLog(name, key, 'the client of a service actor'));
  }

  /** Every instance can confirm a new server, so it has to know the latest commits before any definition polls. */
  async #follow(): Promise<void> {
    const rows = await this.#rows;
    const { ended } = this.link;
    while (this.#kinds.size === 0 && !ended.aborted) {
      await rows.poll(0, []).catch(() => undefined);
      await pause(this.#parts.clock, followEveryMs, ended);
    }
  }

  async #serve(message: RowMessage, signal: AbortSignal | undefined): Promise<() => unknown> {
    const { action, name, input, timeoutMs, ticket = '' } = message;
    if (action === 'cancel') {
      this.#queries.get(ticket)?.abort(new CodedError('ERR_ABORTED', 'the caller has left', {}));
      return () => null;
    }
    const deadlineMs = this.#parts.clock.nowMs() + timeoutMs;
    const decoded = decodeCopy(input, typedLimits);
    this.link.ended.throwIfAborted();
    if (action === 'claim') {
      await this.#within(timeoutMs, name, this.#requireOfLog(name, decoded as string | null, 'openGroup'));
      return () => null;
    }
    const kind = this.#kinds.get(name) ?? (await this.#within(timeoutMs, name, this.#open(name)));
    if (action === 'propose') return kind.propose(decoded, input.length, deadlineMs);
    const answer = action === 'query' ? await kind.query(decoded, deadlineMs, signal) : null;
    return () => answer;
  }

  #within<T>(timeoutMs: number, name: string, work: Promise<T>): Promise<T> {
    return inTime(this.#parts.clock, timeoutMs, work, () => {
      const cause = this.link.outage ?? this.link.delay ?? 'is still loading';
      throw new CodedError('ERR_NO_QUORUM', `"${name}" was not opened in time: this instance ${cause}`, {
        name,
      });
    });
  }

  /** One name in both places would show empty actors to whoever looks in the wrong one. */
  async #requireOfLog(name: string, key: string | null, means: string): Promise<void> {
    const { machines } = this.#parts;
    const rows = await this.#rows;
    if (this.#log.hasGroup(name)) return;
    if (key !== null && machines.keys().includes(key) && rowSupportKey in (await machines.load(key)))
      throw notOnRows(`${means} for the actors "${name}"`);
    if (!(await rows.isRegistered(name))) return;
    const line = `the actors "${name}" are kept in rows, so they have no group to open or remove. If their definition has gained a version, remove it`;
    throw new CodedError('ERR_FOREIGN_DATA', line, { name });
  }

  #open(name: string): Promise<RowKind> {
    const opening = this.#opening.get(name) ?? this.#openNow(name).finally(() => this.#opening.delete(name));
    this.#opening.set(name, opening);
    return opening;
  }

  async #openNow(name: string): Promise<RowKind> {
    const { machines, clock, instance } = this.#parts;
    const { link } = this;
    const definition: { readonly [rowSupportKey]?: RowSupport } = await machines.load(name);
    const support = definition[rowSupportKey];
    if (support === undefined) {
      const line = `the module of "${name}" in stateMachines does not export durable actors without version`;
      throw new CodedError('ERR_MODULE_INVALID', line, { name });
    }
    const threads = handlerThreads.get(definition);
    invariant(threads !== undefined, 'a loaded definition without version has threads');
    threads.warm();
    const rows = await this.#rows;
    if (this.#log.hasGroup(name)) {
      const line = `"${name}" is a group in the log, whose actors cannot be converted to rows. Give the definition its version again`;
      throw new CodedError('ERR_FOREIGN_DATA', line, { name });
    }
    const outage = () => link.outage ?? link.delay;
    this.#home ??= support.startHome({
      rows,
      clock,
      ended: link.ended,
      stamp: this.#log.stamp,
      outage,
      warn: instance.warn,
    });
    const kind = await (await this.#home).open({
      name,
      code: support.code,
      threads,
      register: () => rows.register(name),
    });
    if (threads.isLoading()) await new Promise<void>((loaded) => threads.loadAhead(loaded));
    this.#kinds.set(name, kind);
    return kind;
  }
}
