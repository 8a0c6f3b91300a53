/** The processes of an etcd cluster on loopback. With its defaults, etcd answers a write after fdatasync on a quorum. */
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { promisify } from 'node:util';
import { CodedError } from '@quorate/core';
import { withStarted } from '../cleanup.ts';
import { members } from './peer.ts';

const startMsMax = 30_000;

const { PATH } = process.env;
/** Without the user's ETCD_ variables, which would configure our members. etcd 3.4 runs on Arm only if told to. */
const env = {
  PATH,
  ...(process.arch === 'arm64' ? { ETCD_UNSUPPORTED_ARCH: 'arm64' } : {}),
};

/** Undefined if no etcd that runs is on the PATH. */
export function etcdVersion(): Promise<string | undefined> {
  return promisify(execFile)('etcd', ['--version'], { env, timeout: startMsMax }).then(
    ({ stdout }) => /etcd Version: (\S+)/.exec(stdout)?.[1],
    () => undefined,
  );
}

interface Member {
  readonly clientUrl: string;
  /** Rejects if the process ends before it serves. */
  readonly ready: Promise<void>;
  /** Why the process has ended; undefined while it runs. */
  failure(): CodedError | undefined;
  stop(): Promise<void>;
}

/** @throws CodedError `ERR_STOPPED` if a member ends by itself; `ERR_NO_QUORUM` if one does not start in time */
export function withEtcdMembers<T>(
  directory: string,
  work: (clientUrls: string[]) => Promise<T>,
): Promise<T> {
  return withStarted(
    startMembers(directory),
    async (started) => void (await Promise.all(started.map((member) => member.stop()))),
    async (started) => {
      await Promise.all(started.map(({ ready }) => ready));
      // The end of a member explains any other error, and figures of the remaining two would mislead.
      return work(started.map(({ clientUrl }) => clientUrl)).finally(() => {
        const [failure] = started.flatMap((member) => member.failure() ?? []);
        if (failure !== undefined) throw failure;
      });
    },
  );
}

async function startMembers(directory: string): Promise<Member[]> {
  const urls = (await freePorts(2 * members)).map((port) => `http://127.0.0.1:${port}`);
  const peerUrls = urls.splice(members);
  return urls.map((clientUrl, at) =>
    startMember(clientUrl, [
      `--name=m${at}`,
      `--data-dir=${join(directory, `m${at}`)}`,
      `--listen-client-urls=${clientUrl}`,
      `--advertise-client-urls=${clientUrl}`,
      `--listen-peer-urls=${peerUrls[at]}`,
      `--initial-advertise-peer-urls=${peerUrls[at]}`,
      `--initial-cluster=${peerUrls.map((url, other) => `m${other}=${url}`).join(',')}`,
      // etcd keeps every revision, and would refuse writes at 2 GiB.
      `--quota-backend-bytes=${8 * 2 ** 30}`,
    ]),
  );
}

function startMember(clientUrl: string, args: readonly string[]): Member {
  const child = spawn('etcd', args, { env, stdio: ['ignore', 'ignore', 'pipe'] });
  // Its data is thrown away, so an orderly end would only take longer.
  const kill = (): void => void child.kill('SIGKILL');
  // An uncaught error or a second Ctrl-C ends this process without any `finally`.
  process.once('exit', kill);
  const closed = new Promise((resolve) => child.once('close', resolve));
  let lastLine = '';
  let failure: CodedError | undefined;
  const ready = new Promise<void>((resolve, reject) => {
    const late = (): void =>
      reject(new CodedError('ERR_NO_QUORUM', `etcd did not start within ${startMsMax} ms: ${lastLine}`));
    const timer = setTimeout(late, startMsMax);
    createInterface(child.stderr).on('line', (line) => {
      lastLine = line;
      if (line.includes('ready to serve client requests')) resolve();
    });
    child.on('error', ({ message }) => (lastLine = message));
    child.once('close', (code, signal) => {
      clearTimeout(timer);
      process.off('exit', kill);
      const reason = signal ?? `code ${code}: ${lastLine}`;
      failure = new CodedError('ERR_STOPPED', `a member of etcd ended with ${reason}`);
      reject(failure);
    });
  });
  return {
    clientUrl,
    ready,
    failure: () => failure,
    async stop() {
      kill();
      await closed;
    },
  };
}

/** Members must know each other's ports before they start, so they cannot let the system choose. */
async function freePorts(count: number): Promise<number[]> {
  const servers = Array.from({ length: count }, () => createServer().listen(0, '127.0.0.1'));
  try {
    await Promise.all(servers.map((server) => once(server, 'listening')));
    return servers.map((server) => (server.address() as AddressInfo).port);
  } finally {
    await Promise.all(servers.map((server) => new Promise((resolve) => server.close(resolve))));
  }
}
