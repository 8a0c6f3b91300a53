/** A three-member etcd on loopback in a temporary folder, and what an operator does to it with `etcdctl`. */
import { execFile } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect } from 'vitest';
import {
  etcdServer,
  etcdVersion,
  planEtcdMembers,
} from '../../../../bench/dist/commands/peers/etcd-members.js';
import {
  type Member,
  type MemberPlan,
  startMember,
} from '../../../../bench/dist/commands/peers/member-processes.js';
import { eventually } from '../../../../core/test/eventually.ts';
import type { EtcdOptions } from '../../../src/stores/etcd-options.ts';

const execute = promisify(execFile);

/** Deadlines are far beyond what is usual, so that a slow machine does not fail a test. */
export const patient = { timeoutMs: 60_000 };

interface MemberStatus {
  readonly Status: {
    readonly header: { readonly member_id: number };
    readonly leader?: number;
    readonly dbSize: number;
  };
}

export class RealEtcd implements AsyncDisposable {
  /** It is removed at the end, so tests may keep their own files there. */
  readonly folder: string;
  /** For every call of `etcdctl`: certificates and the user. */
  operatorFlags: readonly string[] = [];
  readonly #plans: readonly MemberPlan[];
  readonly #members: Member[] = [];
  #prefixes = 0;

  private constructor(folder: string, plans: readonly MemberPlan[]) {
    this.folder = folder;
    this.#plans = plans;
  }

  static async start(...flags: string[]): Promise<RealEtcd> {
    if ((await etcdVersion()) === undefined)
      throw new Error('these tests need etcd and etcdctl on the PATH: apt install etcd-server etcd-client');
    const folder = mkdtempSync(join(tmpdir(), 'quorate-etcd-'));
    const etcd = new RealEtcd(folder, await planEtcdMembers(folder, flags));
    await etcd.restart().catch(async (error: unknown) => {
      await etcd.stop();
      throw error;
    });
    return etcd;
  }

  get endpoints(): string[] {
    return this.#plans.map(({ clientUrl }) => clientUrl);
  }

  /** Options with a prefix that has not been used. @param first the member that is tried first */
  newPrefix(first = 0): EtcdOptions {
    const { endpoints } = this;
    return {
      endpoints: [...endpoints.slice(first), ...endpoints.slice(0, first)],
      prefix: `/app-${++this.#prefixes}`,
    };
  }

  /** Starts the members that are not running, and waits until they serve. @param flags override earlier ones */
  async restart(...flags: string[]): Promise<void> {
    for (const [at, plan] of this.#plans.entries()) {
      const member = this.#members[at];
      if (member === undefined || member.failure() !== undefined)
        this.#members[at] = startMember(etcdServer, { ...plan, args: [...plan.args, ...flags] });
    }
    await Promise.all(this.#members.map(({ ready }) => ready));
  }

  /** Kills these members, or all. */
  async kill(...members: number[]): Promise<void> {
    const killed = this.#members.filter((_, at) => members.length === 0 || members.includes(at));
    await Promise.all(killed.map((member) => member.stop()));
  }

  signal(member: number, signal: 'SIGSTOP' | 'SIGCONT'): void {
    this.#members[member]?.signal(signal);
  }

  /** Needs all members to be running. */
  leader(): Promise<number> {
    return eventually(async () => {
      const at = (await this.#statuses()).findIndex(
        ({ Status }) => Status.header.member_id === Status.leader,
      );
      if (at < 0) throw new Error('etcd has no leader');
      return at;
    });
  }

  async keysUnder(prefix: string): Promise<string[]> {
    return (await this.ctl('get', '--prefix', '--keys-only', prefix)).split('\n').filter(Boolean);
  }

  /** Waits until an instance has published the state hash after all records of group 0. */
  async marked({ prefix }: EtcdOptions): Promise<void> {
    await eventually(async () => {
      const { kvs } = JSON.parse(await this.ctl('get', '--write-out=json', `${prefix}/@/0/live/head`));
      const mark = await this.ctl('get', '--print-value-only', `${prefix}/@/0/live/mark`);
      expect(JSON.parse(mark).count).toBe(kvs[0].version);
    });
  }

  async compact(): Promise<void> {
    const { header } = JSON.parse(await this.ctl('get', '/', '--write-out=json'));
    await this.ctl('compact', '--physical', String(header.revision));
  }

  /** What the guide tells an operator to do when the quota is exceeded. */
  async freeSpace(belowBytes: number): Promise<void> {
    await this.compact();
    // Only one member is known to have finished the compaction.
    await eventually(async () => {
      await this.ctl('defrag');
      for (const { Status } of await this.#statuses()) expect(Status.dbSize).toBeLessThan(belowBytes);
    });
    await this.ctl('alarm', 'disarm');
  }

  /** @returns the path of a backup of all of etcd */
  async save(): Promise<string> {
    const file = join(mkdtempSync(join(this.folder, 'saved-')), 'etcd.db');
    await this.#run('etcdctl', [
      `--endpoints=${this.endpoints[await this.leader()]}`,
      'snapshot',
      'save',
      file,
    ]);
    return file;
  }

  /** Replaces the data of all members. The cluster id follows from the token, so the default keeps it. */
  async restore(file: string, token = 'etcd-cluster'): Promise<void> {
    await this.kill();
    // Since etcd 3.6, only etcdutl restores.
    const command = (await etcdVersion())?.startsWith('3.4.') ? 'etcdctl' : 'etcdutl';
    for (const { args } of this.#plans) {
      const flags = args.filter((flag) => /^--(name|data-dir|initial-[\w-]+)=/.test(flag));
      const directory = flags.find((flag) => flag.startsWith('--data-dir='))?.split('=')[1];
      if (directory !== undefined) rmSync(directory, { recursive: true });
      await this.#run(command, ['snapshot', 'restore', file, ...flags, `--initial-cluster-token=${token}`]);
    }
    await this.restart();
  }

  ctl(...args: string[]): Promise<string> {
    const patience = ['--dial-timeout=30s', '--command-timeout=30s'];
    return this.#run('etcdctl', [
      `--endpoints=${this.endpoints}`,
      ...patience,
      ...this.operatorFlags,
      ...args,
    ]);
  }

  async stop(): Promise<void> {
    await this.kill();
    rmSync(this.folder, { recursive: true, force: true });
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.stop();
  }

  async #statuses(): Promise<MemberStatus[]> {
    return JSON.parse(await this.ctl('endpoint', 'status', '--write-out=json'));
  }

  async #run(command: string, args: readonly string[]): Promise<string> {
    return (await execute(command, args, { env: etcdServer.env, maxBuffer: 2 ** 26 })).stdout;
  }
}
