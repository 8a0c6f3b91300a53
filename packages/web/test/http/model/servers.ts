/** Two instances of the app, and what happens behind them: restarts, outages, wrong clocks and removed runs. */
import { type Api, type App, type Effect, exposeApp, openApp } from './app.ts';
import { type Stage, users } from './stage.ts';
import { roomIds, runIds } from './topics.ts';

export interface Instance {
  readonly api: Api;
  /** Each is aborted when the instance is killed. */
  readonly connections: Set<AbortController>;
}

const names = ['left', 'right'];
const patient = { timeoutMs: 60_000 };

export class Servers {
  readonly #stage: Stage;
  readonly #instances = new Map<string, Instance>();
  /** A run may be executed many times, and is started again if its `start` is repeated after its removal. */
  readonly #started = new Map<string, Effect>();
  #operator: App | undefined;

  constructor(stage: Stage) {
    this.#stage = stage;
  }

  async start(): Promise<void> {
    this.#operator = await openApp(this.#stage.cluster, this.#onRun);
    const { room } = this.#operator.actors;
    for (const user of users) for (const id of [user, 'lobby']) await room.at(id).post({ token: -1, user });
    const { next } = await room.query('byPoster', { prefix: [users[1]], reverse: true, limit: 1 }, patient);
    this.#stage.require(next !== undefined, 'a page that has more has a cursor', next);
    this.#stage.cursor = next ?? '';
    for (const name of names) await this.#start(name);
  }

  /** It is undefined if the instance that the proxy has chosen is down. */
  draw(): Instance | undefined {
    return this.#instances.get(this.#stage.pick(names));
  }

  async suffer(): Promise<void> {
    const stage = this.#stage;
    await Promise.all([
      stage.repeat(12_000, () =>
        stage.random.chance(0.7) ? this.#restart(stage.pick(names)) : this.#outage(),
      ),
      stage.repeat(8_000, () => this.#setClocksBack()),
      stage.repeat(3_000, () =>
        this.#operator?.workflows.run.at(stage.pick(runIds), patient).remove({ force: true }),
      ),
    ]);
  }

  /** The effects of all calls. Those in a room have their position there. */
  async effects(): Promise<(Effect & { readonly position?: number })[]> {
    const rooms = await Promise.all(roomIds.map((id) => this.#operator?.actors.room.get(id, patient)));
    const lines = rooms.flatMap((room) => room?.lines.map((line, position) => ({ ...line, position })) ?? []);
    return [...lines, ...this.#started.values()];
  }

  readonly #onRun = (input: Effect): void => void this.#started.set(JSON.stringify(input), input);

  async #start(name: string): Promise<void> {
    const client = this.#stage.cluster.addClient(name);
    const api = exposeApp(this.#stage, client, await openApp(client, this.#onRun));
    this.#instances.set(name, { api, connections: new Set() });
  }

  async #restart(name: string): Promise<void> {
    const { cluster, random } = this.#stage;
    await cluster.faults.kill(name);
    for (const connection of this.#instances.get(name)?.connections ?? []) connection.abort();
    this.#instances.delete(name);
    await cluster.sleep(random.below(2_000));
    await this.#start(name);
  }

  /** The time of the cluster stands still meanwhile, so runs that start one after another have the same `startedAtMs`. */
  async #setClocksBack(): Promise<void> {
    const { cluster, random } = this.#stage;
    const byMs = random.below(5_000);
    for (const node of cluster.nodes) cluster.faults.jumpClock(node, -byMs);
    await cluster.sleep(byMs);
    for (const node of cluster.nodes) cluster.faults.jumpClock(node, byMs);
  }

  /** It can outlast the five seconds for which the handler waits. */
  async #outage(): Promise<void> {
    const { cluster, random } = this.#stage;
    for (const node of cluster.nodes) await cluster.faults.kill(node);
    await cluster.sleep(random.below(8_000));
    await Promise.all(cluster.nodes.map((node) => cluster.faults.restart(node)));
  }
}
