/** A twin of a PostgreSQL server and of its driver in virtual time, below the real store. A fail-over can lose commits. */

import type { Random } from '@quorate/core';
import type { Driver } from '@quorate/storage/stores/postgres/connection';
import type { Item } from '@quorate/storage/stores/postgres/exchange';
import { type Inspection, inspection, statementsFor } from '@quorate/storage/stores/postgres/schema';
import { NodeClock, type VirtualTime } from '../cluster/virtual-time.ts';
import { PostgresData, type PostgresImage } from './postgres-data.ts';

export const simulatedPostgresUrl = 'postgres://simulated/app';

const statements = statementsFor('quorate');
/** A request whose connection was reset can still take effect after this time. */
const lateMsMax = 2_000;

interface Session {
  /** The start of the server that it has reached. */
  readonly start: number;
  frozenAt?: number;
}

export class SimulatedPostgres {
  readonly data = new PostgresData();
  /** The probability that the connection is reset during a request, which may take effect all the same. */
  resetChance = 0;
  /** While it is set, no request is answered, and no connection is reset. */
  isDown = false;
  /** While it is set, new connections are refused. */
  isAtLimit = false;
  /** How many were ever made. */
  connections = 0;
  /** The names of the processes whose connections are refused. */
  readonly refused = new Set<string>();
  readonly #time: VirtualTime;
  readonly #clock: NodeClock;
  readonly #random: Random;
  #starts = 1;
  #timeline = 1;
  #isInstalled = false;

  constructor(time: VirtualTime, random: Random) {
    this.#time = time;
    this.#clock = new NodeClock(time);
    this.#random = random;
  }

  /** @param image an earlier copy of the disk, which the server cannot tell from the latest */
  restart(image?: PostgresImage): void {
    if (image !== undefined) this.data.restore(image);
    this.#starts += 1;
  }

  /** @param standby what the new primary has; by default everything */
  failOver(standby?: PostgresImage): void {
    this.#timeline += 1;
    this.restart(standby);
  }

  /** @param clock of the thread: answers wait while it is paused, and are dropped once it has ended */
  driverFor(process: string, clock: NodeClock): Driver {
    return () => {
      const session: Session = { start: this.#starts };
      let end: Error | undefined;
      let failPending = (_: Error): void => undefined;
      const destroy = (error = new Error('the connection was reset')): void => {
        end ??= error;
        failPending(end);
      };
      const query = ({ text, values }: { text: string; values: unknown[] }) =>
        new Promise<{ rows: (string | null)[][] }>((resolve, reject) => {
          if (end !== undefined) return reject(end);
          failPending = reject;
          const back = (run: () => void): unknown =>
            this.#time.after(this.#latencyMs(), () => clock.whenRunning(run));
          const isReset = this.#random.chance(this.resetChance);
          const arrive = (): unknown => {
            if (this.isDown) return;
            if (session.start !== this.#starts || this.refused.has(process)) return back(destroy);
            const rows =
              text === statements.fetch
                ? this.#fetch(values)
                : [
                    this.#execute(session, text, values).map((one) =>
                      one === null ? one : JSON.stringify(one),
                    ),
                  ];
            return isReset || back(() => resolve({ rows }));
          };
          if (isReset) back(destroy);
          clock.output(() =>
            this.#time.after(isReset ? this.#random.below(lateMsMax) : this.#latencyMs(), arrive),
          );
        });
      const connect = async (): Promise<void> => {
        if (this.isAtLimit)
          throw Object.assign(new Error('sorry, too many clients already'), { code: '53300' });
        this.connections += 1;
      };
      const nothing = async (): Promise<void> => undefined;
      return { client: { connect, query, end: nothing, on: nothing }, socket: { bytesRead: 0, destroy } };
    };
  }

  #execute(session: Session, text: string, values: readonly unknown[]): unknown[] {
    const { data } = this;
    if (text === inspection) {
      const fine = { isReplica: false, lacksRights: false, syncs: true, hasOnlyAsynchronousStandbys: false };
      return [
        { ...fine, isRenamed: false, missing: [], isInstalled: this.#isInstalled } satisfies Inspection,
      ];
    }
    if (text === statements.install) this.#isInstalled = true;
    if (text === statements.freeze) session.frozenAt = data.keys.revision;
    if (values.length === 0) return [];
    const parsed = (at: number) => JSON.parse(String(values[at] ?? null));
    const caller = { writer: String(values[1]), seen: parsed(2), since: parsed(3) };
    if (text === statements.read) return [null, null, data.read(caller, parsed(4), session.frozenAt)];
    const writes: Item[] = parsed(5);
    const server = this.#server;
    const facts = data.admit(server, { ...caller, change: parsed(7), hasWrites: writes.length > 0 });
    if (facts !== null) return [facts, null, null];
    const written = writes.map((item) =>
      data.write(caller.writer, item, new Uint8Array(values[6] as Uint8Array), server.nowMs),
    );
    return [null, written, data.read(caller, parsed(4))];
  }

  #fetch([, wanted, seen, pageBytes]: readonly unknown[]): string[][] {
    const caller = { seen: JSON.parse(String(seen)), change: null, hasWrites: false };
    if (this.data.admit(this.#server, caller) !== null) return [];
    return this.data.fetch(JSON.parse(String(wanted)), Number(pageBytes));
  }

  get #server() {
    return { process: String(this.#starts), timeline: String(this.#timeline), nowMs: this.#clock.wallMs() };
  }

  #latencyMs(): number {
    return 0.5 + 4 * this.#random.next();
  }
}
