/**
 * Clusters and directories on the test's platform, which end with the test.
 *
 * Tests wait for what they want to see, with a deadline, and never for a fixed time.
 */
import { cpSync, rmSync } from 'node:fs';
import { Cluster, type ClusterOptions, type ConnectOptions, type NodeStatus } from '@quorate/cluster';
import type { StateMachineDefinition } from '@quorate/consensus';
import type { AnyDefinition } from '@quorate/consensus/state-machine';
import { afterAll, afterEach, onTestFailed, onTestFinished } from 'vitest';
import { platform } from './platforms/test-platform.ts';
import { eventually } from './platforms/waiting.ts';

export { eventually };

export const algorithms = ['raft', 'multi-paxos'] as const;

export type LedgerCommand =
  | string
  | { readonly id: string; readonly fill: Uint8Array }
  | { readonly fail: string; readonly code?: string; readonly details?: object };
export type LedgerQuery = 'all' | 'size' | { readonly id: string } | { readonly fail: string };
export interface LedgerResult {
  readonly id: string;
  readonly position: number;
}
export type Ledger = StateMachineDefinition<LedgerCommand, LedgerQuery, LedgerResult, unknown>;

export const machineUrl = (name: string): URL => new URL(`./machines/${name}.mjs`, import.meta.url);
export const ledgerUrl = machineUrl('ledger');

const running: Cluster<AnyDefinition>[] = [];

export async function stopClusters(): Promise<void> {
  await Promise.all(running.splice(0).map((cluster) => cluster.stop()));
}

afterEach(stopClusters, 30_000);

export async function startCluster<D extends AnyDefinition = StateMachineDefinition>(
  options: ClusterOptions,
): Promise<Cluster<D>> {
  const cluster = await Cluster.start<D>(platform.on(options));
  running.push(cluster);
  return cluster;
}

export async function connectCluster<D extends AnyDefinition = StateMachineDefinition>(
  options: ConnectOptions,
): Promise<Cluster<D>> {
  const cluster = await Cluster.connect<D>(platform.on(options));
  running.push(cluster);
  return cluster;
}

/** A cluster of ledgers, in memory unless the options say otherwise. */
export function startLedger(options: Partial<ClusterOptions> = {}): Promise<Cluster<Ledger>> {
  return startCluster<Ledger>({ stateMachine: ledgerUrl, storage: 'memory', ...options });
}

/** An empty directory, removed when the test ends. */
export function temporaryDirectory(): string {
  const directory = platform.files.newDirectory();
  if (!platform.isSimulated) onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
  return directory;
}

/**
 * One cluster of ledgers for the tests of a suite, because starting threads costs more than most tests. Each test
 * must leave it without faults. After a test that fails, the next one gets a new cluster, as does each test in a `World`.
 */
export function sharedLedger(
  options: Partial<ClusterOptions>,
  medium: 'memory' | 'disk' = 'memory',
): () => Promise<Cluster<Ledger>> {
  let cluster: Cluster<Ledger> | undefined;
  let directory: string | undefined;
  const discard = async (): Promise<void> => {
    const former = cluster;
    cluster = undefined;
    await former?.stop();
    if (directory !== undefined) rmSync(directory, { recursive: true, force: true });
    directory = undefined;
  };
  afterAll(discard);
  return async () => {
    if (platform.isSimulated)
      return startLedger({
        storage: medium === 'disk' ? { directory: temporaryDirectory() } : 'memory',
        ...options,
      });
    onTestFailed(discard);
    if (medium === 'disk') directory ??= platform.files.newDirectory();
    const storage = directory === undefined ? 'memory' : { directory };
    cluster ??= await Cluster.start<Ledger>({ stateMachine: ledgerUrl, storage, ...options });
    return cluster;
  };
}

/** Runs `prepare` once for a suite, and in each `World`. Each call gives a temporary copy of what it has written. */
export function preparedDirectory(prepare: (directory: string) => Promise<void>): () => Promise<string> {
  const whole = { recursive: true, verbatimSymlinks: true };
  let original: string | undefined;
  afterAll(() => {
    if (original !== undefined) rmSync(original, { recursive: true, force: true });
  });
  return async () => {
    const directory = temporaryDirectory();
    if (platform.isSimulated) await prepare(directory);
    else if (original === undefined) {
      await prepare(directory);
      original = platform.files.newDirectory();
      cpSync(directory, original, whole);
    } else cpSync(original, directory, whole);
    return directory;
  };
}

/** The first node that leads and is not excluded. */
export function leaderOf(cluster: Cluster<Ledger>, ...otherThan: string[]): Promise<string> {
  return eventually(`a leader other than ${otherThan.join(', ') || 'nobody'}`, () => {
    const { leader, nodes } = cluster.status();
    if (leader === undefined || otherThan.includes(leader)) return undefined;
    return nodes[leader]?.role === 'leader' ? leader : undefined;
  });
}

/** Resolves when the status of `node` fulfils the condition. */
export function nodeIs(
  cluster: Cluster<Ledger>,
  node: string,
  satisfies: (status: NodeStatus) => boolean,
): Promise<unknown> {
  return eventually(`${node} gets there`, () => {
    const status = cluster.status().nodes[node];
    return status !== undefined && satisfies(status);
  });
}

/** How often each id was applied, by a linearizable query. */
export async function countsOf(cluster: Cluster<Ledger>): Promise<ReadonlyMap<string, number>> {
  return new Map((await cluster.query('all', { timeoutMs: 20_000 })) as [string, number][]);
}

export type Outcome = 'acknowledged' | string;

/** Proposes each id and notes its outcome: `acknowledged`, or the code of the error. Never rejects. */
export async function outcomeOf(proposed: Promise<unknown>): Promise<Outcome> {
  try {
    await proposed;
    return 'acknowledged';
  } catch (error) {
    const { code } = error as { code?: string };
    if (code === undefined) throw error;
    return code;
  }
}

/** Ids that are used only once. */
export function freshIds(count: number): string[] {
  const prefix = platform.system.randomUuid().slice(0, 8);
  return Array.from({ length: count }, (_, at) => `${prefix}-${at}`);
}

/** Runs `work` for every item, so many at a time. */
export async function withOutstanding<T>(
  items: readonly T[],
  outstanding: number,
  work: (item: T) => Promise<unknown>,
): Promise<void> {
  let next = 0;
  const lane = async (): Promise<void> => {
    for (let at = next++; at < items.length; at = next++) await work(items[at] as T);
  };
  await Promise.all(Array.from({ length: Math.min(outstanding, items.length) }, lane));
}
