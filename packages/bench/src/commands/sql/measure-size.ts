/** Fills a database in a process of its own, adds a member on the way, and times starts after `kill -9`. */
import { randomBytes } from 'node:crypto';
import { existsSync, readdirSync, rmSync, statSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { Cluster } from '@quorate/cluster';
import { newSecret } from '@quorate/core/internal';
import { Database } from '@quorate/sql';
import { median } from '../../measurement/samples.ts';
import { type CalledProcess, withProcess } from '../../platform/called-process.ts';
import { withStarted } from '../../platform/cleanup.ts';
import { freePorts } from '../../platform/free-ports.ts';
import type { OnProgress } from '../../platform/progress.ts';
import { quietLog } from '../../platform/quiet-log.ts';
import type { Marked, MemberRequests } from './member.ts';

const smallBytesMax = 100e6;
export const cutOffMs = 10_000;
export const starts = 5;
/** Each row fills one page. */
const rowBytes = 4_000;
const rowsPerCommand = 50;
const patient = { timeoutMs: 600_000 };

type Member = CalledProcess<MemberRequests>;

export interface SizePlan {
  readonly sizeBytes: number;
  readonly catchUpBytes: number;
}

export interface SizeFigures extends SizePlan {
  /** The most resident memory of the process while it was the only member. */
  readonly peakBytes: number;
  readonly smallStartMs: number;
  readonly largeStartMs: number;
  readonly catchUpMs: number;
  readonly catchUpWrites: number;
  readonly longestWriteMs: number;
  /** The most resident memory of either member during the catch-up. */
  readonly catchUpPeakBytes: number;
  readonly lostWrites: number;
}

export class SizeMeasurement {
  readonly #folder: string;
  readonly #onProgress: OnProgress;
  readonly #secret = newSecret();
  #addresses: readonly string[] = [];
  #peakBytes = 0;
  #lostWrites = 0;

  constructor(folder: string, onProgress: OnProgress) {
    this.#folder = folder;
    this.#onProgress = onProgress;
  }

  async run(plan: SizePlan): Promise<SizeFigures> {
    const { sizeBytes, catchUpBytes } = plan;
    this.#addresses = (await freePorts(2)).map((port) => `127.0.0.1:${port}`);
    const fill = (name: string, from: number, to: number) =>
      this.#alone(name, () => this.#fill({ from, to, sizeBytes }));
    await fill('small', 0, Math.min(smallBytesMax, sizeBytes));
    await fill('large', 0, catchUpBytes);
    this.#onProgress((0.9 * catchUpBytes) / sizeBytes, 'adding a member');
    const catchUp = await this.#with('large', (member) => this.#catchUp(member, catchUpBytes));
    await fill('large', catchUpBytes, sizeBytes);
    this.#onProgress(0.9, 'starting after kill -9');
    const times = await this.#timeStarts();
    return { ...plan, ...times, ...catchUp, peakBytes: this.#peakBytes, lostWrites: this.#lostWrites };
  }

  /** The rows come from this process, so that the garbage of a client does not count as memory of the node. */
  #fill({ from, to, sizeBytes }: Readonly<Record<'from' | 'to' | 'sizeBytes', number>>): Promise<void> {
    // The rows of a command share one value, which makes filling several times faster.
    const body = randomBytes(rowBytes);
    const text = `insert into t (body) values ${Array(rowsPerCommand).fill('(?1)')}`;
    let bytes = from;
    const write = async (client: Cluster): Promise<void> => {
      const db = await Database.open(client, 'rows', patient);
      while (bytes < to) {
        bytes += rowsPerCommand * rowBytes;
        await db.run(text, [body], patient);
        this.#onProgress((0.9 * bytes) / sizeBytes, 'filling');
      }
    };
    return withStarted(
      Cluster.connect({
        nodes: { a: `${this.#addresses[0]}` },
        secret: this.#secret,
        log: quietLog,
        ...patient,
      }),
      (client) => client.stop(),
      async (client) => void (await Promise.all(Array.from({ length: 4 }, () => write(client)))),
    );
  }

  /** The two sizes take turns, and have made the same number of writes before each timed start. */
  async #timeStarts() {
    const times = { small: [] as number[], large: [] as number[] };
    const marked = new Map<string, Marked>();
    for (let round = 0; round <= starts; round++)
      for (const [name, timesMs] of Object.entries(times)) {
        const [beganMs, before] = [performance.now(), marked.get(name)];
        await this.#alone(name, async (member) => {
          if (before !== undefined) {
            timesMs.push(performance.now() - beganMs);
            this.#lostWrites += await member.ask('countLost', before);
          }
          marked.set(name, await member.ask('mark', 3_000));
        });
      }
    return { smallStartMs: median(times.small), largeStartMs: median(times.large) };
  }

  async #catchUp(first: Member, bytes: number) {
    await first.ask('open');
    const beganMs = performance.now();
    const received = async (share: number, added: Promise<Marked>): Promise<void> => {
      while (bytesIn(`${this.#folder}/new/b/snapshots`) < share * bytes)
        if (await Promise.race([added, sleep(10)])) return;
    };
    const { added } = await this.#with('new', async () => {
      const change = { added: first.ask('changeMembers', ['a', 'b']) };
      await received(0.1, change.added);
      return change;
    });
    const figures = await this.#with('new', async (second) => {
      await received(0.5, added);
      await second.ask('cutOff', cutOffMs);
      const marked = await added;
      const catchUpMs = performance.now() - beganMs;
      await second.ask('open');
      this.#lostWrites += await second.ask('countLost', marked);
      const catchUpPeakBytes = Math.max(await first.ask('peakBytes'), await second.ask('peakBytes'));
      await first.ask('changeMembers', ['a']);
      return {
        catchUpMs,
        catchUpWrites: marked.ids.length,
        longestWriteMs: marked.longestMs,
        catchUpPeakBytes,
      };
    });
    rmSync(`${this.#folder}/new`, { recursive: true });
    return figures;
  }

  #alone(name: string, work: (member: Member) => Promise<void>): Promise<void> {
    return this.#with(name, async (member) => {
      await member.ask('open');
      await work(member);
      this.#peakBytes = Math.max(this.#peakBytes, await member.ask('peakBytes'));
    });
  }

  /** Runs a member on the directory of that name, and ends it with `kill -9`. */
  #with<T>(name: string, work: (member: Member) => Promise<T>): Promise<T> {
    const [a = '', b = ''] = this.#addresses;
    const place = name === 'new' ? { here: 'b', nodes: { a, b } } : { here: 'a', nodes: { a } };
    return withProcess(new URL('./member.js', import.meta.url), async (member: Member) => {
      await member.ask('start', {
        ...place,
        secret: this.#secret,
        storage: { directory: `${this.#folder}/${name}` },
      });
      return work(member);
    });
  }
}

function bytesIn(folder: string): number {
  const sizeOf = (name: string): number =>
    statSync(`${folder}/${name}`, { throwIfNoEntry: false })?.size ?? 0;
  return existsSync(folder) ? readdirSync(folder).reduce((sum, name) => sum + sizeOf(name), 0) : 0;
}
