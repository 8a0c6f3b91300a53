/**
 * A short run takes no snapshot, so it would not notice that `restore` loses state. Before it, one node therefore applies
 * the app's first commands with early snapshots, which the replica's own trials judge.
 */
import { Cluster } from '@quorate/cluster';
import { encodeWithin, moduleInvalid, typedLimits } from '@quorate/core/internal';
import { withStarted } from '../../platform/cleanup.ts';
import { moduleUrl } from '../../platform/module-url.ts';
import { unhurried } from '../kind.ts';
import { type AppModules, loadGenerators } from './app-modules.ts';

interface Pass {
  readonly commands: number;
  readonly atOnce: number;
  readonly snapshotEveryBytes: number;
  readonly durationMsMax: number;
}

/** Each command has an entry of its own, so that even the smallest ones soon make a snapshot due. */
const firstPass: Pass = { commands: 400, atOnce: 1, snapshotEveryBytes: 4_096, durationMsMax: 1_500 };
const secondPassCommandsMax = 2_000;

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
  const { count, bytes, tookMs } = await rehearse(app, firstPass);
  // A replica compares results only between its first two snapshots, and the commands there may just set the state up. So
  // a second pass, with as many commands as fit into the same time, has its first snapshot halfway.
  const commands = Math.min(secondPassCommandsMax, Math.ceil((count * firstPass.durationMsMax) / tookMs));
  const snapshotEveryBytes = Math.max(
    firstPass.snapshotEveryBytes,
    Math.ceil((commands * bytes) / count / 2),
  );
  await rehearse(app, { commands, atOnce: 20, snapshotEveryBytes, durationMsMax: firstPass.durationMsMax });
}

async function rehearse(app: AppModules, { commands, atOnce, snapshotEveryBytes, durationMsMax }: Pass) {
  const stateMachine = moduleUrl(app.stateMachine);
  const { commandAt } = await loadGenerators(app.commands, 0);
  const sent = { count: 0, bytes: 0, tookMs: 0 };
  const failedTrial = await withStarted(
    Cluster.start({ nodes: 1, storage: 'memory', stateMachine, snapshotEveryBytes }),
    (cluster) => cluster.stop(),
    async (cluster) => {
      const failed = watchTrials(cluster);
      await cluster.ready(unhurried);
      const send = async (command: unknown): Promise<void> => {
        sent.bytes += encodeWithin(typedLimits, command).byteLength;
        await cluster.propose(command, { timeoutMs: durationMsMax });
      };
      const beganMs = cluster.clock.nowMs();
      while (sent.count < commands && sent.tookMs < durationMsMax && failed() === undefined) {
        const round = Array.from({ length: atOnce }, () => commandAt(sent.count++));
        // The run itself reports whatever else goes wrong.
        await Promise.allSettled(round.map(send));
        sent.tookMs = cluster.clock.nowMs() - beganMs;
      }
      return failed;
    },
  );
  const warning = failedTrial();
  if (warning === undefined) return sent;
  throw moduleInvalid(stateMachine.href, `failed the rehearsal of its snapshots: ${warning}`);
}
