/**
 * One seed of the model. In each round, callers change and query a dozen tickets while something happens to the app. Then
 * it is calm: every index has to answer, and every live query has to catch up.
 */
import assert from 'node:assert/strict';
import { indexLimits } from '@quorate/cluster/store/format/row-indexes';
import { oneOf, World } from '@quorate/simulation/internal';
import { IndexBuilder } from '../../../../src/actors/caller/index-builder.ts';
import { reindex } from '../../../../src/actors/indexes/index-upkeep.ts';
import { range } from '../../../contract/steps.ts';
import { replace } from '../../../replace.ts';
import { type Way, ways } from '../../ways.ts';
import { groupOf } from '../deploys.ts';
import { patient } from '../desk.ts';
import { AppProcess } from './app-process.ts';
import { drawCall, drawFields, drawQuestion, ids } from './draws.ts';
import { deletingRelease } from './releases.ts';
import { Timeline } from './timeline.ts';

const [callers, stepsOfCaller] = [3, 10];
/** A query that waits is repeated after some seconds anyway, which would hide that nothing has woken it. */
const catchUpMsMax = 1_000;
const twoOnEtcd: Way = ['a', 'b'].map((name) => [name, (ways.etcd[0] as Way[number])[1]]);
const allWays: Way[] = [ways['one process'], ways['a shared directory'], ways['several machines'], twoOnEtcd];

class Play {
  readonly #world: World;
  readonly #timeline: Timeline;
  readonly #way: Way;
  readonly #mayBreak: boolean;
  readonly #declaresAgain: boolean;
  /** All that have run. */
  readonly #all: AppProcess[] = [];
  readonly #current: AppProcess[] = [];
  readonly #waits = new Set<{ readonly what: string }>();
  #release = 0;

  constructor(world: World, timeline: Timeline, way: Way) {
    this.#world = world;
    this.#timeline = timeline;
    this.#way = way;
    world.describe = () => Array.from(this.#waits, ({ what }) => what).join(', ');
    this.#mayBreak = world.random.chance(0.25);
    this.#declaresAgain = world.random.chance(0.3);
  }

  async run(): Promise<void> {
    const { random } = this.#world;
    this.#release = oneOf(random, [0, 0, 1, 1, 2, 3]);
    await Promise.all(this.#way.map((_, at) => this.#start(at)));
    const { opened, release } = this.#current[0] as AppProcess;
    await Promise.all(
      ids.map((id) => opened?.tickets.at(id, patient).set(drawFields(random, release, this.#mayBreak))),
    );
    const disturb = () => this.#disturb();
    const rounds = [
      () => this.#deploy(1 + random.below(4)),
      ...(this.#declaresAgain
        ? [() => this.#deploy(deletingRelease, this.#way.length), () => this.#deploy(deletingRelease + 1)]
        : [disturb]),
      disturb,
    ];
    for (const round of rounds) {
      const disturbing = round();
      await Promise.all([disturbing, ...range(callers).map(() => this.#call(disturbing))]);
      await this.#calmDown();
    }
    // If the first release has a migration, a rollback leaves no actor that its code may change.
    assert(release.migrations.length > 0 || this.#timeline.now > ids.length, 'no call has succeeded');
    assert(this.#mayBreak || this.#all.some(({ answers }) => answers > 0), 'no query has succeeded');
  }

  /** Names the work in the report of a seed that does not end. */
  #during<Result>(what: string, work: Promise<Result>): Promise<Result> {
    const wait = { what };
    this.#waits.add(wait);
    return work.finally(() => this.#waits.delete(wait));
  }

  async #start(at: number): Promise<void> {
    const app = new AppProcess(this.#world, this.#timeline, this.#way[at] as Way[number], this.#release);
    this.#current[at] = app;
    this.#all.push(app);
    await this.#during(`the start of ${app.process.name}`, app.started);
    for (const index of Object.keys(app.release.indexes))
      void app.watch(drawQuestion(this.#world.random, app.release, index));
  }

  /** It may replace only some processes, so that two releases run side by side. */
  async #deploy(release: number, processes?: number): Promise<void> {
    const { random } = this.#world;
    this.#release = release;
    const first = random.below(this.#way.length);
    for (const step of range(processes ?? 1 + random.below(this.#way.length)))
      await this.#restart(first + step);
  }

  async #restart(place: number): Promise<void> {
    const { random } = this.#world;
    const at = place % this.#way.length;
    const { process, opened } = this.#current[at] as AppProcess;
    if (opened && random.chance(0.5))
      await this.#during(`the stop of ${process.name}`, opened.cluster.stop());
    process.kill();
    await this.#world.sleep(oneOf(random, [0, 0, 500]));
    await this.#start(at);
  }

  async #disturb(): Promise<void> {
    const world = this.#world;
    const { random } = world;
    const at = random.below(this.#way.length);
    const { process, opened } = this.#current[at] as AppProcess;
    const step = oneOf(random, [1, 1, 1, 2, -1, -1, -2]);
    const next = this.#declaresAgain
      ? deletingRelease + random.below(2)
      : Math.abs(this.#release + step) % deletingRelease;
    const deploy = () => this.#deploy(next);
    const rescan = async (): Promise<void> =>
      void (opened && (await reindex(await groupOf(opened.cluster), patient)));
    await world.sleep(random.below(20));
    await oneOf(random, [
      deploy,
      deploy,
      deploy,
      rescan,
      // The kill meets the scan.
      async () => {
        await rescan();
        await world.sleep(random.below(60));
        process.kill();
        await this.#start(at);
      },
      async () => {
        process.pause();
        await world.sleep(random.below(2_500));
        process.resume();
      },
    ])();
  }

  /** Most steps wait for the end of the disturbance, because that is when indexes are built. */
  async #call(disturbing: Promise<void>): Promise<void> {
    const world = this.#world;
    const { random } = world;
    for (const step of range(stepsOfCaller)) {
      if (step === 3) await disturbing;
      const app = oneOf(random, this.#current);
      const indexes = Object.keys(app.release.indexes);
      if (app.opened === undefined || !app.process.isActive) await world.sleep(50);
      else if (indexes.length > 0 && random.chance(0.35))
        await this.#during(
          `a query of ${app.process.name}`,
          Promise.race([this.#read(app, oneOf(random, indexes), false), app.killed]),
        );
      else {
        const fields = drawFields(random, app.release, this.#mayBreak);
        // The timeline shows whether it has counted.
        const call = drawCall(random, app.opened.tickets, fields).catch(({ message }: Error) => {
          if (message.includes('changes a field of the index'))
            world.violated(`a call has failed: ${message}`);
        });
        await this.#during(`a call of ${app.process.name}`, Promise.race([call, app.killed]));
      }
    }
  }

  async #read(app: AppProcess, index: string, isCalm: boolean): Promise<void> {
    const { random } = this.#world;
    const next = await app.query(drawQuestion(random, app.release, index), isCalm);
    if (next === undefined || isCalm || !app.process.isActive) return;
    if (random.chance(0.2)) void app.watch(next);
    else await app.query(next, false);
  }

  async #calmDown(): Promise<void> {
    for (const app of this.#current)
      for (const index of Object.keys(app.release.indexes)) await this.#read(app, index, true);
    for (const app of this.#current)
      for (let waitedMs = 0; app.lagging !== undefined; waitedMs += 50) {
        assert(waitedMs < catchUpMsMax, `a live query has missed a change\n${app.lagging}`);
        await this.#world.sleep(50);
      }
  }
}

export async function play(seed: number): Promise<void> {
  const world = new World({ seed });
  const limits: Record<'scanned' | 'stale', number> = indexLimits;
  // A dozen actors then need several batches, and can be too many for a query to merge.
  using _batches = replace(limits, 'scanned', () => 4);
  using _stale = replace(limits, 'stale', () => 4);
  // No migration is edited here, so the rescan that follows a wrong entry would only hide a fault.
  using _trust = replace(
    IndexBuilder.prototype,
    'distrust',
    () => () => world.violated('an entry was wrong'),
  );
  using timeline = new Timeline();
  const run = new Play(world, timeline, allWays[seed % allWays.length] as Way);
  await world.complete('the rounds', run.run(), 150_000).finally(() => world.end());
}
