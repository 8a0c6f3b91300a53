/** Whether a member that has started has received its blocks, for `Cluster.ready`. The controller copies them. */
import type { ActorSource } from '@quorate/cluster/groups/service-actor';
import { CodedError, hasCode } from '@quorate/core';
import { pause } from '@quorate/core/internal';
import { Call } from '../../client/call.ts';
import { rendezvousOrder } from '../../shard/rendezvous-hash.ts';
import { askBlocks } from '../block-message.ts';
import { breaksFor } from '../loops.ts';
import { NodeSurvey } from './node-survey.ts';
import { ReferenceReader } from './references.ts';
import { openFileStore } from './upkeep.ts';

const pauseMsMin = 500;
/** The pause is this many times as long as the latest look, which reads all manifests. */
const pauseFactor = 4;
const stalledAfterMs = 15_000;

interface MissingBlock {
  readonly name: string;
  readonly sources: readonly string[];
}

export async function* checkBlocks(cluster: ActorSource, node: string): AsyncGenerator<string> {
  const { clock } = cluster;
  using call = new Call(clock, { signal: cluster.stopped });
  const { actors } = await openFileStore(cluster, call);
  // Later blocks are ignored, or a member of a busy store would never count as filled.
  let awaited: ReadonlySet<string> | undefined;
  for (let advancedAtMs = 0; ; ) {
    const beganMs = clock.nowMs();
    const missing = (await missingOn(node, cluster, call)).filter(({ name }) => awaited?.has(name) ?? true);
    const pauseMs = Math.max(pauseMsMin, pauseFactor * (clock.nowMs() - beganMs));
    const last = missing.at(-1);
    if (last === undefined) return;
    yield `has not received ${missing.length} of its file blocks yet`;
    if (missing.length !== awaited?.size) advancedAtMs = beganMs;
    else if (beganMs - advancedAtMs >= stalledAfterMs) {
      // An app that waits for a member with a full disk could never start and remove files. `health()` reports the blocks.
      const options = { timeoutMs: stalledAfterMs, signal: call.signal };
      const copy = askBlocks(actors, node, { type: 'copy', ...last, marks: [] }, options);
      if (hasCode(await copy.catch((error: unknown) => error), 'ERR_DISK_FULL')) return;
    }
    awaited = new Set(missing.map(({ name }) => name));
    await pause(clock, pauseMs, call.signal);
  }
}

/** The blocks that belong on the node, are not there, and have too few copies elsewhere. */
async function missingOn(node: string, cluster: ActorSource, call: Call): Promise<MissingBlock[]> {
  const { group, actors } = await openFileStore(cluster, call);
  const { blocks } = await new ReferenceReader(group).read(call);
  if (blocks.size === 0) return [];
  const statuses = await call.step((options) => cluster.members(options));
  const members = statuses.map(({ name }) => name);
  const survey = async (reachable: readonly string[]): Promise<NodeSurvey> => {
    const found = new NodeSurvey(actors, { reachable, outsiders: [] }, call);
    await found.listAll();
    return found;
  };
  const own = await survey([node]);
  if (own.hasFailures) throw new CodedError('ERR_DISK_FAILED', 'its file blocks cannot be listed', { node });
  const peers = members.filter((name, at) => name !== node && statuses[at]?.silentForMs === 0);
  const takeBreak = breaksFor(cluster.clock);
  const missing: MissingBlock[] = [];
  let others: NodeSurvey | undefined;
  for (const [name, { replicas }] of blocks) {
    await takeBreak();
    if (own.copies.has(name) || !rendezvousOrder(name, members).slice(0, replicas).includes(node)) continue;
    others ??= await survey(peers);
    const sources = others.sourcesOf(name);
    // Waiting does not bring back a block that no member has.
    if (sources.length < replicas && (sources.length > 0 || others.hasFailures))
      missing.push({ name, sources });
  }
  return missing;
}
