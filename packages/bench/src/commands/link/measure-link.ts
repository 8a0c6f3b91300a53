/** Measures writes and a catch-up in a cluster of three processes whose links are slow. The client's links are not. */
import type { Cluster } from '@quorate/cluster';
import { CodedError, invariant, systemClock } from '@quorate/core';
import { pause } from '@quorate/core/internal';
import { measureDiskSync } from '../../measurement/disk-sync.ts';
import { median } from '../../measurement/samples.ts';
import { withStarted, withTemporaryDirectory } from '../../platform/cleanup.ts';
import { MemberProcesses } from '../../runner/run/member-processes.ts';
import type { PutBlob } from './blob-machine.ts';
import { type LinkShape, SlowLinks } from './slow-links.ts';

export interface LinkOptions extends LinkShape {
  readonly algorithm: string;
  readonly sizeBytes: number;
  readonly onStep: (fraction: number) => void;
}

/** The first three are medians. */
export interface LinkResult {
  readonly roundTripMs: number;
  readonly syncMs: number | null;
  /** Of small writes, one at a time. */
  readonly writeMs: number;
  /** From the start of the follower's process until it has applied all that it had missed. */
  readonly catchUpMs: number;
  /** The leaders that were elected during the catch-up. */
  readonly elections: number;
  /** The longest of the small writes during the catch-up. */
  readonly longestWriteMs: number;
}

const patient = { timeoutMs: 120_000 };
const smallWrites = 50;
const blobBytes = 2 ** 18;
const blobsInFlight = 32;
const snapshotEveryBytesMax = 64 * 2 ** 20;
/** A catch-up that is slower than this has stalled. */
const bytesPerMsMin = 100;

export function measureLink(options: LinkOptions): Promise<LinkResult> {
  const links = new SlowLinks(options);
  const stop = (members: MemberProcesses): Promise<void> => members.stop().finally(() => links.close());
  return withTemporaryDirectory('link', (directory) =>
    withStarted(
      Promise.resolve(new MemberProcesses((address) => links.relayTo(address))),
      stop,
      async (members) => {
        const roundTripMs = await links.measureRoundTripMs();
        const { p50Ms: syncMs } = await measureDiskSync();
        const starting = members.start({
          ...{ nodes: 3, algorithm: options.algorithm, storage: { directory } },
          stateMachine: new URL('./blob-machine.js', import.meta.url),
          // A small state is then also sent as a snapshot.
          snapshotEveryBytes: Math.min(snapshotEveryBytesMax, Math.ceil(options.sizeBytes / 16)),
        });
        return withStarted(
          starting,
          (client) => client.stop(),
          async (client) => {
            const times: number[] = [];
            while (times.length < smallWrites) times.push(await timeWrite(client));
            return {
              roundTripMs,
              syncMs,
              writeMs: median(times),
              ...(await catchUp(client, members, options)),
            };
          },
        );
      },
    ),
  );
}

async function catchUp(client: Cluster, members: MemberProcesses, { sizeBytes, onStep }: LinkOptions) {
  const { leader, members: names } = client.status();
  const follower = names.find((node) => node !== leader);
  invariant(follower !== undefined, 'there are three members');
  await members.kill(follower);
  await fill(client, Math.ceil(sizeBytes / blobBytes), (fraction) => onStep(fraction / 2));
  // The status of the leader is reported with a delay.
  await pause(systemClock, 500);
  const before = Object.values(client.status().nodes);
  const missed = Math.max(...before.map(({ commitIndex }) => commitIndex));
  const terms = new Set([Math.max(...before.map(({ term }) => term))]);
  client.on('leader', ({ term }) => terms.add(term));
  const beganMs = systemClock.nowMs();
  const failed = new AbortController();
  members.restart(follower).catch((error) => failed.abort(error));
  let longestWriteMs = 0;
  while ((client.status().nodes[follower]?.appliedIndex ?? 0) < missed) {
    failed.signal.throwIfAborted();
    if (systemClock.nowMs() - beganMs > patient.timeoutMs + sizeBytes / bytesPerMsMin)
      throw new CodedError('ERR_ASK_TIMEOUT', `member ${follower} has not caught up`);
    longestWriteMs = Math.max(longestWriteMs, await timeWrite(client));
  }
  return { catchUpMs: systemClock.nowMs() - beganMs, elections: terms.size - 1, longestWriteMs };
}

async function fill(client: Cluster, blobs: number, onStep: (fraction: number) => void): Promise<void> {
  const blob = new Uint8Array(blobBytes).fill(1);
  let begun = 0;
  const putAll = async (): Promise<void> => {
    while (begun < blobs) {
      await client.propose([++begun, blob] satisfies PutBlob, patient);
      onStep(begun / blobs);
    }
  };
  await Promise.all(Array.from({ length: blobsInFlight }, putAll));
}

async function timeWrite(client: Cluster): Promise<number> {
  const beganMs = systemClock.nowMs();
  await client.propose([0, new Uint8Array(16)] satisfies PutBlob, patient);
  return systemClock.nowMs() - beganMs;
}
