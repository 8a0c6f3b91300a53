/** Connects the parts of the console, and samples the cluster until it is told to end. */
import type { Cluster } from '@quorate/cluster';
import { observerOf } from '@quorate/cluster/monitoring/observer';
import { pause } from '@quorate/core/internal';
import type { InboxEntries } from '@quorate/web/embed/inbox/inbox-entries';
import { shortened } from '../../short-text.ts';
import type { Member, Overview, Sample } from '../page/messages.ts';
import { type Actions, changesOf } from './changes.ts';
import type { Feed } from './feed.ts';
import { GroupList } from './groups.ts';
import { currentHealth, unknownHealth } from './health.ts';
import { listen } from './http.ts';
import { listersOf } from './listers.ts';
import { performer } from './performer.ts';
import { type Measured, Sampler } from './sampler.ts';

export interface Serving {
  readonly port: number;
  /** Ends the console. */
  readonly signal: AbortSignal;
  readonly onListening: (url: string) => void;
}

/** What differs between the demo and the console of a running cluster. */
export interface Subject extends Pick<Overview, 'title' | 'mode' | 'latencyNames'> {
  readonly cluster: Cluster;
  readonly feed: Feed;
  readonly sampleEveryMs: number;
  readonly inbox?: InboxEntries | undefined;
  /** In addition to those of `--write`. */
  readonly actions: Actions;
  /** Actions that take effect as they begin, and so come before the events that they cause. */
  readonly faults?: Actions;
  /** Called once for each sample. */
  latencyMs(measured: Measured): Promise<Sample['latencyMs']> | Sample['latencyMs'];
  controlsOf(member: Measured['members'][number]): Pick<Member, 'notes' | 'buttons'>;
  demo(measured: Measured): Overview['demo'];
  algorithmName(algorithm: string): string;
}

const checkEveryMs = 2_000;
/** A check that is older, as after a suspension of the process, says nothing about the present. */
const checkValidMs = 3 * checkEveryMs;
const problemsMax = 10;

/** @throws CodedError ERR_LISTEN_FAILED; ERR_STOPPED if the cluster stops first */
export async function serveConsole(subject: Subject, { port, signal, onListening }: Serving): Promise<void> {
  const { cluster, feed, sampleEveryMs, title, mode, latencyNames } = subject;
  const groups = new GroupList(observerOf(cluster));
  const sampler = new Sampler(cluster, groups);
  let checked = { health: unknownHealth, atMs: 0 };

  /** These wait for a quorum, so they run apart from the samples. Their work also grows with the number of groups. */
  async function check(): Promise<void> {
    const timeoutMs = checkEveryMs;
    const [{ status, problems, warnings = [] }] = await Promise.all([
      cluster.health({ timeoutMs }),
      groups.refresh(timeoutMs),
    ]);
    const first = (lines: readonly string[]) => lines.slice(0, problemsMax).map((line) => shortened(line));
    checked = { health: { status, problems: first(problems), warnings: first(warnings) }, atMs: Date.now() };
  }

  async function sample(): Promise<void> {
    const measured = await sampler.measure(0.8 * sampleEveryMs);
    const { sample, members, algorithm, ...rest } = measured;
    const latencyMs = await subject.latencyMs(measured);
    const health = Date.now() - checked.atMs < checkValidMs ? checked.health : unknownHealth;
    const overview = {
      ...rest,
      title,
      mode,
      isOnStore: cluster.isOnStore,
      health: currentHealth(health, members, measured.leader),
      latencyNames,
      algorithm: subject.algorithmName(algorithm),
      members: members.map((member) => ({
        ...member,
        log: member.log && { ...member.log, algorithm: subject.algorithmName(member.log.algorithm) },
        ...subject.controlsOf(member),
      })),
      messages: measured.messages.map((one) => ({ ...one, algorithm: subject.algorithmName(one.algorithm) })),
      demo: subject.demo(measured),
    };
    feed.publish(overview, { ...sample, latencyMs });
  }

  const ended = AbortSignal.any([signal, cluster.stopped]);
  async function repeat(step: () => Promise<void>, everyMs: number): Promise<void> {
    while (!ended.aborted) await Promise.all([step(), pause(cluster.clock, everyMs, ended)]);
  }

  const canWrite = mode !== 'read-only';
  using server = await listen(
    {
      subscribe: (listener) => feed.subscribe(listener),
      listers: listersOf(cluster, groups, canWrite, subject.inbox),
      perform: canWrite
        ? performer({ ...changesOf(cluster), ...subject.actions }, subject.faults ?? {}, feed)
        : undefined,
    },
    port,
  );
  await groups.refresh(checkEveryMs);
  onListening(server.url);
  await Promise.all([repeat(sample, sampleEveryMs), repeat(check, checkEveryMs)]);
  cluster.stopped.throwIfAborted();
}
