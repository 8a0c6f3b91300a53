/**
 * A short run takes no snapshot, so it would not notice that `restore` loses state. Before it, one node therefore applies
 * the app's first commands with early snapshots, which the replica's own trials judge.
 */
import { Cluster } from '@quorate/cluster';
import { encodeWithin, moduleInvalid, typedLimits } from '@quorate/core/internal';
import { withStarted, withTemporaryDirectory } from '../../platform/cleanup.ts';
import { moduleUrl } from '../../platform/module-url.ts';
import { unhurried } from '../kind.ts';
import { type AppModules, auditedUrlOf, type Generators, loadGenerators } from './app-modules.ts';
import type { AuditedCommand } from './audited-machine.ts';

interface Pass {
  readonly commands: number;
  readonly atOnce: number;
  readonly snapshotEveryBytes: number;
  /** Whether a command is padded halfway, so that a snapshot is due even if the commands are few and small. */
  readonly isPadded: boolean;
}

interface Sent {
  readonly count: number;
  readonly bytes: number;
  readonly tookMs: number;
  /** Whether the app's module has no further command. A short run may never ask for it. */
  readonly hasRunOut: boolean;
}

const passMs = 1_500;
/** Each command has an entry of its own, so that even the smallest ones soon make a snapshot due. */
const firstPass: Pass = { commands: 400, atOnce: 1, snapshotEveryBytes: 4_096, isPadded: false };
const secondPass = { commandsMax: 2_000, rounds: 100, paddingBytesMax: 65_536 };
/** However slow they are, so many rounds of commands follow the padded one. */
const comparedRoundsMin = 2;

/** @returns a function that gives the first warning about a failed trial so far */
export function watchTrials(cluster: Pick<Cluster, 'on'>): () => string | undefined {
  let first: string | undefined;
  cluster.on('warning', ({ code, message }) => {
    if (code === 'SNAPSHOT_TRIAL_FAILED') first ??= message;
  });
  return () => first;
}

/** @throws CodedError `ERR_MODULE_INVALID` if a snapshot fails its trial */
export async function rehearseSnapshots(app: AppModules): Promise<void> {
  const { count, bytes, tookMs, hasRunOut } = await rehearse(app, firstPass);
  // A replica compares results only between its first two snapshots, and the commands there may just set the state up. So
  // a second pass, with as many commands as fit into the same time, has its first snapshot halfway.
  const commands = hasRunOut ? count : Math.min(secondPass.commandsMax, Math.ceil((count * passMs) / tookMs));
  if (commands === 0) return;
  await rehearse(app, {
    commands,
    atOnce: Math.ceil(commands / secondPass.rounds),
    snapshotEveryBytes: Math.max(secondPass.paddingBytesMax, Math.ceil((commands * bytes) / count / 2)),
    isPadded: true,
  });
}

async function rehearse(app: AppModules, pass: Pass): Promise<Sent> {
  const { commandAt } = await loadGenerators(app.commands, 0);
  // Only on a disk does the stop wait for the trial of a slow `restore`. The first pass would sync for each command.
  const [sent, failedTrial] = await withTemporaryDirectory('rehearsal', (directory) =>
    withStarted(
      Cluster.start({
        nodes: 1,
        storage: pass.isPadded ? { directory } : 'memory',
        stateMachine: auditedUrlOf(app),
        snapshotEveryBytes: pass.snapshotEveryBytes,
        stopTimeoutMs: unhurried.timeoutMs,
      }),
      (cluster) => cluster.stop(),
      async (cluster) => {
        const failed = watchTrials(cluster);
        await cluster.ready(unhurried);
        return [await send(cluster, commandAt, pass, () => failed() !== undefined), failed] as const;
      },
    ),
  );
  const warning = failedTrial();
  if (warning === undefined) return sent;
  throw moduleInvalid(moduleUrl(app.stateMachine).href, `failed the rehearsal of its snapshots: ${warning}`);
}

/** The run itself reports whatever goes wrong here, if it gets that far. */
async function send(
  cluster: Cluster,
  commandAt: Generators['commandAt'],
  pass: Pass,
  hasFailed: () => boolean,
): Promise<Sent> {
  const sent = { count: 0, bytes: 0, tookMs: 0, hasRunOut: false };
  const propose = async (paddingBytes: number): Promise<void> => {
    if (sent.hasRunOut) return;
    let command: unknown;
    try {
      command = commandAt(sent.count);
    } catch {
      sent.hasRunOut = true;
      return;
    }
    const audited: AuditedCommand =
      paddingBytes > 0 ? [sent.count++, command, new Uint8Array(paddingBytes)] : [sent.count++, command];
    sent.bytes += encodeWithin(typedLimits, audited).byteLength;
    await cluster.propose(audited, { timeoutMs: passMs });
  };
  const beganMs = cluster.clock.nowMs();
  const progress = (): number => Math.max(sent.count / pass.commands, sent.tookMs / passMs);
  let roundsOwed = pass.isPadded ? 1 + comparedRoundsMin : 0;
  while ((progress() < 1 || roundsOwed > 0) && !sent.hasRunOut && !hasFailed()) {
    const isHalfway = roundsOwed > 0 && progress() >= 1 / 2;
    const missingBytes = Math.min(pass.snapshotEveryBytes - sent.bytes, secondPass.paddingBytesMax);
    const paddingBytes = isHalfway && roundsOwed > comparedRoundsMin ? missingBytes : 0;
    if (isHalfway) roundsOwed -= 1;
    await Promise.allSettled(
      Array.from({ length: pass.atOnce }, (_, at) => propose(at === 0 ? paddingBytes : 0)),
    );
    sent.tookMs = cluster.clock.nowMs() - beganMs;
  }
  return sent;
}
