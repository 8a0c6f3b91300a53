/** Instances of an app on a real etcd: in this process, or in one of their own that can be frozen. */
import { fork } from 'node:child_process';
import { once } from 'node:events';
import { setTimeout } from 'node:timers/promises';
import { Cluster, type ClusterOptions, type EtcdOptions } from '@quorate/cluster';
import { type CodedError, hasCode } from '@quorate/core';
import { expect, onTestFinished } from 'vitest';
import { eventually } from '../../../core/test/eventually.ts';
import { patient } from '../../../storage/test/stores/etcd/real-etcd.ts';

export const machine = (name: string): URL =>
  new URL(`../../../cluster/test/machines/${name}.mjs`, import.meta.url);

/** It has the ledger's version, and gives other results. */
export const otherApp = new URL('?snapshot=generator', machine('counter'));

/** With the ledger, which counts how often it has applied each id. It is stopped after the test. */
export async function startInstance(
  etcd: EtcdOptions,
  options: Partial<ClusterOptions> = {},
): Promise<Cluster> {
  const cluster = await Cluster.start({ storage: { etcd }, stateMachine: machine('ledger'), ...options });
  onTestFinished(() => cluster.stop());
  return cluster;
}

/** Proposes new ids to ledgers until it is stopped, and remembers the outcomes. */
export class Writers {
  readonly errors: CodedError[] = [];
  readonly #acknowledged: string[] = [];
  readonly #rejected: string[] = [];
  readonly #loops: Promise<void>[];
  readonly #counts: number[];
  #isStopped = false;

  constructor(clusters: readonly Cluster[], { fillBytes = 0, timeoutMs = patient.timeoutMs } = {}) {
    this.#counts = clusters.map(() => 0);
    const fill = new Uint8Array(fillBytes);
    const loop = async (cluster: Cluster, at: number, name: string): Promise<void> => {
      for (let sent = 0; !this.#isStopped; sent++) {
        const id = `${at}${name}${sent}`;
        try {
          await cluster.propose({ id, fill }, { timeoutMs });
          this.#acknowledged.push(id);
          this.#counts[at] = (this.#counts[at] ?? 0) + 1;
        } catch (error) {
          this.errors.push(error as CodedError);
          if (!hasCode(error, 'ERR_OUTCOME_UNKNOWN')) this.#rejected.push(id);
          await setTimeout(50);
        }
      }
    };
    this.#loops = clusters.flatMap((cluster, at) => [...'abcd'].map((name) => loop(cluster, at, name)));
    onTestFinished(() => {
      this.#isStopped = true;
    });
  }

  /** Resolves when each instance has had this many more commands acknowledged. */
  async progress(count = 20): Promise<void> {
    const goals = this.#counts.map((before) => before + count);
    await eventually(() => expect(goals.filter((goal, at) => (this.#counts[at] ?? 0) < goal)).toEqual([]));
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    await Promise.all(this.#loops);
  }

  /** What was acknowledged is in the ledger, what was rejected is not, and nothing is there twice. */
  async expectKeptIn(cluster: Cluster): Promise<void> {
    await this.stop();
    const counts = new Map((await cluster.query('all', patient)) as [string, number][]);
    expect({
      twice: [...counts].filter(([, count]) => count > 1),
      lost: this.#acknowledged.filter((id) => !counts.has(id)),
      rejectedButApplied: this.#rejected.filter((id) => counts.has(id)),
    }).toEqual({ twice: [], lost: [], rejectedButApplied: [] });
  }
}

/** Runs `instance-process.mjs`, whose functions `call` names. It is killed after the test. */
export async function forkInstance(etcd: EtcdOptions) {
  const script = new URL('./instance-process.mjs', import.meta.url);
  const child = fork(script, [JSON.stringify(etcd), machine('ledger').href], { execArgv: [] });
  const ended = new AbortController();
  child.once('exit', () => ended.abort());
  onTestFinished(() => void child.kill('SIGKILL'));
  const answer = async (): Promise<unknown> => (await once(child, 'message', { signal: ended.signal }))[0];
  await answer();
  return {
    signal: (signal: 'SIGSTOP' | 'SIGCONT') => child.kill(signal),
    call(name: string, ...args: unknown[]): Promise<unknown> {
      child.send([name, ...args]);
      return answer();
    },
  };
}
