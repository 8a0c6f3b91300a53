/** Measures definitions without `version`: their calls against those with one, and their messages against their calls. */
import { Cluster, type ClusterOptions } from '@quorate/cluster';
import { CodedError } from '@quorate/core';
import { DurableActors } from '@quorate/services';
import { measureInstances } from '../../../measurement/turn.ts';
import { withStarted, withTemporaryDirectory } from '../../../platform/cleanup.ts';
import type { OnProgress } from '../../../platform/progress.ts';
import { etcd, withEtcd } from '../../peers/etcd.ts';
import { type DurableConditions, fewActors, unhurried } from './measure-durable.ts';
import player, { type Team } from './player.ts';
import { type Load, ratioOf, takeTurns } from './ratios.ts';
import type { EffectFigures, RatioRow } from './result.ts';
import versionedPlayer from './versioned-player.ts';

type Instance = Awaited<ReturnType<typeof openPlayers>>;
type Comparison = readonly [name: string, target: number, load: Load, baseline: Load];

const playerUrl = new URL('./player.js', import.meta.url);
const stateMachines = {
  home: playerUrl,
  away: playerUrl,
  versioned: new URL('./versioned-player.js', import.meta.url),
};

export async function measureEffects(
  conditions: DurableConditions,
  onProgress: OnProgress,
): Promise<EffectFigures> {
  const effects = await withTemporaryDirectory('actors', (directory) =>
    withInstance({ algorithm: 'raft', nodes: 3, storage: { directory } }, (instance) =>
      compare(onDisk(instance), conditions, (done, note) => onProgress(0.8 * done, note)),
    ),
  );
  const found = await etcd.find();
  if ('install' in found) return { effects, etcdNeeds: found.install };
  const ofEtcd = await withEtcdInstances((instances) =>
    compare(onEtcd(instances), conditions, (done, note) => onProgress(0.8 + 0.2 * done, note)),
  );
  return { effects: [...effects, ...ofEtcd] };
}

function onDisk(instance: Instance): Comparison[] {
  const { home } = instance;
  const callsAt = (clients: number) => callsOfBothKinds([instance], clients, fewActors);
  let games = 0;
  const game =
    (begin: (score: string, durationMs: number) => Promise<void>): Load =>
    async (durationMs) => {
      const [score, beganMs] = [`score/${games++}`, performance.now()];
      await begin(score, durationMs);
      for await (const state of home.watch(score, unhurried))
        if (state !== undefined) return (1_000 * state.count) / (performance.now() - beganMs);
      throw new CodedError('ERR_STOPPED', 'the actors have stopped before the last message arrived');
    };
  const pingPong = (to: Team) =>
    game((score, ms) => home.at('ping', unhurried).hit('home', to, 0, Date.now() + ms, score));
  const fanOut = (to: Team) => game((score) => home.at('hub', unhurried).fanOut(to, score));
  return [
    ['calls, 1 in flight', 0.75, ...callsAt(1)],
    ['calls, 64 in flight', 0.65, ...callsAt(64)],
    ['calls, 1,024 in flight', 0.4, ...callsAt(1_024)],
    ['ping-pong, one definition', 0.7, pingPong('home'), callsAt(1)[0]],
    ['ping-pong, two definitions', 0.3, pingPong('away'), callsAt(1)[0]],
    ['fan-out, one definition', 0.55, fanOut('home'), callsAt(1_024)[0]],
    ['fan-out, two definitions', 0.35, fanOut('away'), callsAt(1_024)[0]],
  ];
}

function onEtcd(instances: readonly Instance[]): Comparison[] {
  return [
    ['calls on etcd, many actors', 0.7, ...callsOfBothKinds(instances, 64, fewActors)],
    ['calls on etcd, one actor', 0.15, ...callsOfBothKinds(instances, 64, 1)],
  ];
}

/** @param clients for each instance. @param actors for each instance, except that all share a single one */
function callsOfBothKinds(instances: readonly Instance[], clients: number, actors: number): [Load, Load] {
  const idOf = (instance: number, call: number): string =>
    actors === 1 ? 'hot' : `${instance}/${call % actors}`;
  const callsOf =
    (kind: keyof Instance): Load =>
    (durationMs) =>
      measureInstances(
        instances,
        (instance, { at, index }) => instance[kind].at(idOf(at, index), unhurried).add(),
        { clients, durationMs },
      );
  return [callsOf('home'), callsOf('versioned')];
}

async function compare(
  comparisons: readonly Comparison[],
  conditions: DurableConditions,
  onProgress: OnProgress,
): Promise<RatioRow[]> {
  const rows: RatioRow[] = [];
  for (const [name, target, load, baseline] of comparisons) {
    const rates = await takeTurns({ baseline, load }, conditions, (done) =>
      onProgress((rows.length + done) / comparisons.length, name),
    );
    rows.push({ name, target, ...ratioOf(rates, 'load') });
  }
  return rows;
}

function withEtcdInstances<T>(work: (instances: readonly Instance[]) => Promise<T>): Promise<T> {
  return withTemporaryDirectory('actors', (directory) =>
    withEtcd(directory, (leaderUrl) => {
      const storage = { etcd: { endpoints: [leaderUrl], prefix: '/bench' } };
      const extend = (started: readonly Instance[]): Promise<T> =>
        started.length === 3
          ? work(started)
          : withInstance({ storage }, (next) => extend([...started, next]));
      return extend([]);
    }),
  );
}

function withInstance<T>(options: ClusterOptions, work: (instance: Instance) => Promise<T>): Promise<T> {
  return withStarted(
    Cluster.start({ ...options, stateMachines }),
    (cluster) => cluster.stop(),
    async (cluster) => work(await openPlayers(cluster)),
  );
}

async function openPlayers(cluster: Cluster) {
  return {
    home: await DurableActors.open(cluster, 'home', player, unhurried),
    versioned: await DurableActors.open(cluster, 'versioned', versionedPlayer, unhurried),
  };
}
