/** The processes of an etcd cluster on loopback. With its defaults, etcd answers a write after fdatasync on a quorum. */
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { freePorts } from '../../platform/free-ports.ts';
import { type MemberPlan, type Server, startMsMax, withMembers } from './member-processes.ts';
import { members } from './peer.ts';

const { PATH } = process.env;
/** Without the user's ETCD_ variables, which would configure our members. etcd 3.4 runs on Arm only if told to. */
const env = {
  PATH,
  ...(process.arch === 'arm64' ? { ETCD_UNSUPPORTED_ARCH: 'arm64' } : {}),
};

export const etcdServer: Server = {
  name: 'etcd',
  command: 'etcd',
  env,
  readyText: 'ready to serve client requests',
};

/** Undefined if no etcd that runs is on the PATH. */
export function etcdVersion(): Promise<string | undefined> {
  return promisify(execFile)('etcd', ['--version'], { env, timeout: startMsMax }).then(
    ({ stdout }) => /etcd Version: (\S+)/.exec(stdout)?.[1],
    () => undefined,
  );
}

export function withEtcdMembers<T>(
  directory: string,
  work: (clientUrls: string[]) => Promise<T>,
): Promise<T> {
  // etcd keeps every revision, and would reject writes at 2 GiB.
  return withMembers(etcdServer, planEtcdMembers(directory, [`--quota-backend-bytes=${8 * 2 ** 30}`]), work);
}

/** @param flags for every member; with `--cert-file`, clients connect over TLS */
export async function planEtcdMembers(directory: string, flags: readonly string[]): Promise<MemberPlan[]> {
  const scheme = flags.some((flag) => flag.startsWith('--cert-file=')) ? 'https' : 'http';
  const ports = await freePorts(2 * members);
  const peerUrls = ports.splice(members).map((port) => `http://127.0.0.1:${port}`);
  const urls = ports.map((port) => `${scheme}://127.0.0.1:${port}`);
  return urls.map((clientUrl, at) => ({
    clientUrl,
    args: [
      `--name=m${at}`,
      `--data-dir=${join(directory, `m${at}`)}`,
      `--listen-client-urls=${clientUrl}`,
      `--advertise-client-urls=${clientUrl}`,
      `--listen-peer-urls=${peerUrls[at]}`,
      `--initial-advertise-peer-urls=${peerUrls[at]}`,
      `--initial-cluster=${peerUrls.map((url, other) => `m${other}=${url}`).join(',')}`,
      ...flags,
    ],
  }));
}
