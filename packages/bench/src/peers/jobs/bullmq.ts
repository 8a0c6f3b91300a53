/** BullMQ on one Redis server as a peer. Its worker calls the job's function in this thread, which is its fastest mode. */
import { execFile } from 'node:child_process';
import { mkdir } from 'node:fs/promises';
import { createRequire } from 'node:module';
import { promisify } from 'node:util';
import { CodedError, inTime, messageOf, systemClock } from '@quorate/core';
import { asDiskError } from '@quorate/storage';
import { freePorts, type MemberPlan, startMsMax, withMembers } from '../member-processes.ts';
import { isInstalled } from '../peer.ts';
import type { JobLoad, JobSystem } from './job-system.ts';

/** The parts of the package that are used. It is optional, so the build does not depend on its declarations. */
interface BullMq {
  readonly Queue: new (
    name: string,
    options: object,
  ) => Client & { add(name: string, data: number): Promise<unknown> };
  readonly Worker: new (name: string, run: () => Promise<null>, options: object) => Client;
}

interface Client {
  on(event: 'error', listener: (error: unknown) => void): unknown;
  on(event: 'completed', listener: (job: { readonly data: number }) => void): unknown;
  waitUntilReady(): Promise<unknown>;
  close(): Promise<void>;
}

const load = createRequire(import.meta.url);
const { PATH } = process.env;
const server = {
  name: 'Redis',
  command: 'redis-server',
  env: { PATH },
  readyText: 'Ready to accept connections',
  logsTo: 'stdout',
} as const;
const closeMsMax = 5_000;

export const bullmq: JobSystem = {
  name: 'BullMQ',
  acknowledgement: {
    isSynced: true,
    meaning: 'after fdatasync on one Redis server (appendfsync always), without a replica',
  },
  copies: 'synced on 1 of 1',
  async find() {
    const redis = await promisify(execFile)(server.command, ['--version'], {
      env: server.env,
      timeout: startMsMax,
    }).then(
      ({ stdout }) => / v=(\S+)/.exec(stdout)?.[1],
      () => undefined,
    );
    const missing = [
      ...(redis === undefined ? ['apt install redis-server, or put redis-server on the PATH'] : []),
      ...(isInstalled('bullmq') && isInstalled('ioredis') ? [] : ['npm install bullmq ioredis']),
    ];
    if (missing.length > 0) return { install: missing.join('; ') };
    return { system: `BullMQ ${load('bullmq/package.json').version}` };
  },
  withQueue: (directory, jobLoad, work) =>
    withMembers(server, planServer(directory), ([url = '']) => withClients(new URL(url), jobLoad, work)),
};

async function planServer(directory: string): Promise<MemberPlan[]> {
  await mkdir(directory, { recursive: true }).catch((error: unknown) => {
    throw asDiskError(error, 'write', directory);
  });
  const settings = { bind: '127.0.0.1', dir: directory, appendonly: 'yes', appendfsync: 'always', save: '' };
  return (await freePorts(1)).map((port) => ({
    clientUrl: `redis://127.0.0.1:${port}`,
    args: Object.entries({ ...settings, port }).flatMap(([name, value]) => [`--${name}`, `${value}`]),
  }));
}

async function withClients<T>(
  { hostname, port }: URL,
  { operation, clients }: JobLoad,
  work: (operate: () => Promise<unknown>) => Promise<T>,
): Promise<T> {
  const { Queue, Worker }: BullMq = load('bullmq');
  const connection = { host: hostname, port: Number(port) };
  const queue = new Queue('peers', { connection });
  const worker =
    operation === 'complete'
      ? new Worker('peers', async () => null, { connection, concurrency: clients })
      : undefined;
  const opened = worker === undefined ? [queue] : [queue, worker];
  // The worker emits this when Redis has stored the result. It is cheaper than `waitUntilFinished`.
  const waiting = new Map<number, () => void>();
  worker?.on('completed', ({ data }) => {
    waiting.get(data)?.();
    waiting.delete(data);
  });
  let last = 0;
  const enqueue = (): Promise<unknown> => queue.add('empty', ++last);
  const complete = (): Promise<unknown> =>
    Promise.all([enqueue(), new Promise<void>((resolve) => waiting.set(last, resolve))]);
  // Its calls have no deadline, and would wait forever for a server that has ended.
  const failed = new Promise<never>((_, reject) => {
    for (const client of opened)
      client.on('error', (error) =>
        reject(new CodedError('ERR_STOPPED', `BullMQ has failed: ${messageOf(error)}`)),
      );
  });
  try {
    const ready = Promise.all(opened.map((client) => client.waitUntilReady()));
    return await Promise.race([failed, ready.then(() => work(worker === undefined ? enqueue : complete))]);
  } finally {
    await inTime(
      systemClock,
      closeMsMax,
      Promise.allSettled(opened.map((client) => client.close())),
      () => [],
    );
  }
}
