/** The process of an app's server, with the processes that it starts. */
import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { connect } from 'node:net';
import { isDeepStrictEqual } from 'node:util';
import { expect, onTestFailed, onTestFinished } from 'vitest';
import { freePorts } from '../../../packages/bench/src/platform/free-ports.ts';
import type { App } from '../app.ts';
import { processesWith, type Usage, unlessGone, usageOf } from '../processes.ts';

/** For `expect.poll`. A development server compiles for a long time on a busy machine. */
export const patiently = { timeout: 90_000, interval: 200 };

const host = '127.0.0.1';
/** This is longer than Node keeps an idle connection. */
const restMs = 7_000;

export class Server {
  readonly url: string;
  readonly #child: ChildProcess;
  readonly #exited: Promise<unknown>;
  #output = '';

  private constructor(child: ChildProcess, port: number) {
    this.url = `http://${host}:${port}`;
    this.#child = child;
    this.#exited = once(child, 'exit');
    for (const stream of [child.stdout, child.stderr])
      stream?.on('data', (chunk) => {
        this.#output += chunk;
      });
  }

  /** Runs a line of shell with a free port in `PORT`. */
  static async launch(app: App, line: string, environment: NodeJS.ProcessEnv): Promise<Server> {
    const [port = 0] = await freePorts(1);
    const address = { HOST: host, HOSTNAME: host, PORT: String(port) };
    const server = new Server(app.startScript(line, { ...address, ...environment }), port);
    onTestFinished(() => server.kill());
    onTestFailed(() => console.log(`${line} printed:\n${server.output().slice(-8_000)}`));
    return server;
  }

  /** Launches a server, and waits until its port accepts connections, but sends no request. */
  static async start(app: App, line: string, environment: NodeJS.ProcessEnv): Promise<Server> {
    const server = await Server.launch(app, line, environment);
    const port = Number(new URL(server.url).port);
    await expect.poll(async () => server.#hasExited() || (await accepts(port)), patiently).toBe(true);
    expect(server.#hasExited(), `${line} has exited`).toBe(false);
    return server;
  }

  /** What the processes have printed so far. */
  output(): string {
    return this.#output;
  }

  /** Resolves with the body of the response. @throws unless that is a success */
  async request(method: string, path: string, json?: string, more = {}): Promise<string> {
    const headers = { 'content-type': 'application/json', ...more };
    const signal = AbortSignal.timeout(patiently.timeout);
    const response = await fetch(this.url + path, { method, headers, body: json ?? null, signal });
    const body = await response.text();
    if (!response.ok) throw new Error(`status ${response.status}: ${body.slice(0, 500)}`);
    return body;
  }

  /** Sends SIGTERM, and resolves with the exit code. */
  stop(): Promise<number | null> {
    this.#child.kill();
    return this.exitCode();
  }

  /** Waits until it has exited. @returns null if a signal has ended it */
  async exitCode(): Promise<number | null> {
    await expect
      .poll(() => this.#hasExited(), { ...patiently, interval: 20, message: 'the exit' })
      .toBe(true);
    return this.#child.exitCode;
  }

  /** Ends all its processes, as `kill -9` does. */
  async kill(): Promise<void> {
    for (const id of this.#processes()) unlessGone(() => process.kill(id, 'SIGKILL'));
    await this.#exited;
  }

  /** Opens a connection that sends nothing, as a browser does in advance. */
  async preconnect(): Promise<void> {
    const socket = connect(Number(new URL(this.url).port), host).on('error', () => undefined);
    onTestFinished(() => void socket.destroy());
    await once(socket, 'connect');
  }

  /** What its processes hold, once that has stopped changing. */
  async usageAtRest(): Promise<Usage> {
    let usage = usageOf([]);
    let changedAtMs = 0;
    const restedMs = (): number => {
      const former = usage;
      usage = usageOf(this.#processes());
      if (!isDeepStrictEqual(usage, former)) changedAtMs = performance.now();
      return performance.now() - changedAtMs;
    };
    await expect.poll(restedMs, { ...patiently, interval: 500 }).toBeGreaterThan(restMs);
    return usage;
  }

  #hasExited(): boolean {
    return this.#child.exitCode !== null || this.#child.signalCode !== null;
  }

  /** The ids in the process group that the start has made. */
  #processes(): number[] {
    return processesWith('group', this.#child.pid);
  }
}

async function accepts(port: number): Promise<boolean> {
  const socket = connect(port, host);
  return once(socket, 'connect')
    .then(
      () => true,
      () => false,
    )
    .finally(() => socket.destroy());
}
