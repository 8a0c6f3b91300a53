/** Members with addresses on loopback, each a `Cluster` of its own in this process. Everything ends with the test. */
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { join } from 'node:path';
import { Cluster, type ClusterOptions, type ConnectOptions } from '@quorate/cluster';
import { newSecret } from '@quorate/core/internal';
import type { CaseContext } from '../platforms/both-platforms.ts';
import { platform } from '../platforms/test-platform.ts';
import { eventually } from '../platforms/waiting.ts';
import type { Ledger } from '../running-cluster.ts';

/** Deadlines only end a test that hangs, so they allow for a machine that is overloaded. */
export const patient = { timeoutMs: 90_000 };

export type Member = Cluster<Ledger>;

export const spareAddress = (): Promise<string> => platform.spareAddress();

export const portOf = (address: string): number => Number(address.split(':')[1]);

export async function until(what: string, holds: () => boolean | Promise<boolean>): Promise<void> {
  await eventually(what, holds, patient.timeoutMs);
}

export class Site {
  readonly secret = newSecret();
  readonly folder = platform.files.newDirectory();
  readonly nodes: Record<string, string> = {};
  /** The log lines of all processes, each with the name of its directory. */
  readonly lines: string[] = [];
  readonly #started: Promise<Member>[] = [];
  readonly #relays: Relay[] = [];

  static async of(names: readonly string[], { onTestFinished }: CaseContext): Promise<Site> {
    const site = new Site();
    onTestFinished(() => site.#end(), patient.timeoutMs);
    for (const name of names) site.nodes[name] = await spareAddress();
    return site;
  }

  /** @param directory a name in the folder of this site */
  start(here: string, options: Partial<ClusterOptions> = {}, directory = here): Promise<Member> {
    const started = Cluster.start<Ledger>(
      platform.on({
        stateMachine: new URL('../machines/ledger.mjs', import.meta.url),
        storage: { directory: join(this.folder, directory) },
        startTimeoutMs: patient.timeoutMs,
        ...{ nodes: this.nodes, here, secret: this.secret, log: this.#log(directory), ...options },
      }),
    );
    this.#started.push(started);
    return started;
  }

  connect(options: ConnectOptions = { nodes: this.nodes, secret: this.secret }): Promise<Member> {
    const started = Cluster.connect<Ledger>(
      platform.on({ ...patient, log: this.#log('client'), ...options }),
    );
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
    await platform.files.remove(this.folder);
  }
}

/** Passes real connections on to a port, and can lose the bytes of either direction without closing anything. */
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
