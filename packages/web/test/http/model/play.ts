/** One seed of the model: two browsers with two tabs each use two instances under faults, and then come to rest. */
import { simulateCluster } from '@quorate/simulation';
import { stateMachines } from './app.ts';
import { Browser } from './browser.ts';
import { simulateGlobals } from './globals.ts';
import { judgeCalls } from './judge-calls.ts';
import { Network } from './network.ts';
import { Servers } from './servers.ts';
import { type Layer, Stage } from './stage.ts';
import { type Submission, Tab } from './tab.ts';

const busyMs = 20_000;
/** It covers the longest stream, the client's silence and its longest pause. */
const restMsMax = 45_000;

/** @returns the rules that were broken, what the tabs have submitted, and a checksum of all that the cluster has done */
export async function play(seed: number, layer: Layer) {
  let restore = (): void => {};
  const options = { seed, nodes: 1, faults: false, stateMachines };
  const { value, traceChecksum } = await simulateCluster(options, async (cluster) => {
    restore = simulateGlobals(cluster.clock, cluster.random.fork('globals'));
    const stage = new Stage(cluster, layer);
    return { submissions: await perform(stage), violations: stage.violations };
  }).finally(() => restore());
  return { ...value, traceChecksum };
}

async function perform(stage: Stage): Promise<Submission[]> {
  const { cluster } = stage;
  const servers = new Servers(stage);
  await servers.start();
  const network = new Network(stage, servers);
  const submissions: Submission[] = [];
  const browsers = [new Browser(stage, 'home', 'ada'), new Browser(stage, 'office', 'bob')];
  const tabs = browsers.flatMap((browser) =>
    ['one', 'two'].map((name) => new Tab(name, stage, browser, network, submissions)),
  );
  cluster.clock.after(busyMs, () => {
    stage.isBusy = false;
  });
  await Promise.all([servers.suffer(), ...tabs.map((tab) => tab.use())]);

  const untilMs = stage.nowMs + restMsMax;
  let outdated: string[];
  do {
    // Meanwhile, the calls that their clients have given up arrive.
    await cluster.sleep(10_000);
    outdated = (await Promise.all(tabs.map((tab) => tab.outdated()))).flat();
  } while (outdated.length > 0 && stage.nowMs < untilMs);
  stage.require(outdated.length === 0, 'each store becomes current when the faults have ended', outdated);
  for (const tab of tabs) tab.close();

  judgeCalls(stage, submissions, await servers.effects(), network.unnoticed);
  return submissions;
}
