/** Members with addresses on loopback, each a `Cluster` of its own in this process. Everything ends with the test. */
import { randomInt } from 'node:crypto';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { Cluster, type ClusterOptions, type ConnectOptions } from '@quorate/consensus';
import { newSecret } from '@quorate/core/internal';
import type { TestContext } from 'vitest';
import type { Ledger } from '../running-cluster.ts';

/** Deadlines only end a test that hangs, so they allow for a machine that is overloaded. */
export const patient = { timeoutMs: 90_000 };

export type Member = Cluster<Ledger>;

const taken = new Set<number>();

/** A free port below the range from which the system assigns them, so that it is not taken while its member is down. */
export async function spareAddress(): Promise<string> {
  for (;;) {
    const port = randomInt(10_000, 20_000);
    if (taken.has(port)) continue;
    taken.add(port);
    const server = createServer().listen(port, '127.0.0.1');
    if (await once(server, 'listening').then(Boolean, () => false)) {
      await once(server.close(), 'close');
      return `127.0.0.1:${port}`;
    }
  }
}

export const portOf = (address: string): number => Number(address.split(':')[1]);

export async function until(what: string, holds: () => boolean | Promise<boolean>): Promise<void> {
  for (const deadlineMs = performance.now() + patient.timeoutMs; !(await holds()); await sleep(20))
    if (performance.now() > deadlineMs) throw new Error(`timed out waiting until ${what}`);
}

export class Site {
  readonly secret = newSecret();
  readonly folder = mkdtempSync(join(tmpdir(), 'quorate-addresses-'));
  readonly nodes: Record<string, string> = {};
  /** The log lines of all processes, each with the name of its directory. */
  readonly lines: string[] = [];
  readonly #started: Promise<Member>[] = [];
  readonly #relays: Relay[] = [];

  static async of(
    names: readonly string[],
    { onTestFinished }: Pick<TestContext, 'onTestFinished'>,
  ): Promise<Site> {
    const site = new Site();
    onTestFinished(() => site.#end(), patient.timeoutMs);
    for (const name of names) site.nodes[name] = await spareAddress();
    return site;
  }

  /** @param directory a name in the folder of this site */
  start(here: string, options: Partial<ClusterOptions> = {}, directory = here): Promise<Member> {
    const started = Cluster.start<Ledger>({
      stateMachine: new URL('../machines/ledger.mjs', import.meta.url),
      storage: { directory: join(this.folder, directory) },
      startTimeoutMs: patient.timeoutMs,
      ...{ nodes: this.nodes, here, secret: this.secret, log: this.#log(directory), ...options },
    });
    this.#started.push(started);
    return started;
  }

  connect(options: ConnectOptions = { nodes: this.nodes, secret: this.secret }): Promise<Member> {
    const started = Cluster.connect<Ledger>({ ...patient, log: this.#log('client'), ...options });
    this.#started.push(started);
    return started;
  }

  async relayTo(address: string): Promise<Relay> {
    const relay = await Relay.start(address);
    this.#relays.push(relay);
    return relay;
  }

  logged(pattern: RegExp): Promise<void> {
    return until(`a line matches ${pattern}`, () => this.lines.some((line) => pattern.test(line))).catch(
      (error) => {
        throw new Error(`${error.message}; the log:\n${this.lines.join('\n')}`);
      },
    );
  }

  #log(name: string): NonNullable<ClusterOptions['log']> {
    const write = (_: object, message: string): void => void this.lines.push(`[${name}] ${message}`);
    return { debug: write, info: write, warn: write, error: write };
  }

  async #end(): Promise<void> {
    await Promise.allSettled(this.#started.map(async (started) => (await started).stop()));
    for (const relay of this.#relays) relay.close();
    rmSync(this.folder, { recursive: true, force: true });
  }
}

/** Passes connections on to a port, and can lose the bytes of either direction without closing anything. */
export class Relay {
  readonly loses = { there: false, back: false };
  readonly #server = createServer((near) => this.#relay(near));
  readonly #sockets = new Set<Socket>();
  #port = 0;

  static async start(target: string): Promise<Relay> {
    const relay = new Relay();
    relay.#port = portOf(target);
    await once(relay.#server.listen(0, '127.0.0.1'), 'listening');
    return relay;
  }

  get address(): string {
    return `127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
  }

  close(): void {
    this.#server.close();
    for (const socket of this.#sockets) socket.destroy();
  }

  #relay(near: Socket): void {
    const far = connect(this.#port, '127.0.0.1');
    for (const [from, to, way] of [
      [near, far, 'there'],
      [far, near, 'back'],
    ] as const) {
      this.#sockets.add(from);
      from.on('data', (bytes) => this.loses[way] || to.write(bytes));
      from.on('error', () => undefined).on('close', () => this.loses[way] || to.destroy());
    }
  }
}
