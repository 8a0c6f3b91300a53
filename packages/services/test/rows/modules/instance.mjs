/**
 * An instance in a process of its own. `../child.ts` is the other side. The default export of its module is a definition.
 * That module can also export further `stateMachines`, and `openActions` for what it does with them. The variable
 * `OPTIONS` overrides options of the cluster.
 */
import { readFileSync } from 'node:fs';
import { Cluster } from '@quorate/cluster';
import { DurableActors } from '@quorate/services';

const patient = { timeoutMs: 60_000 };
let cluster;
let actors;

const actions = {
  async start(postgres, module) {
    const log = { debug() {}, info() {}, warn() {}, error() {} };
    const app = await import(module);
    const stateMachines = { account: new URL(module), ...app.stateMachines };
    cluster = await Cluster.start({
      storage: { postgres },
      stateMachines,
      log,
      startTimeoutMs: patient.timeoutMs,
      ...JSON.parse(process.env.OPTIONS ?? '{}'),
    });
    actors = await DurableActors.open(cluster, 'account', app.default, patient);
    Object.assign(actions, await app.openActions?.(cluster, patient));
  },
  call: (id, options, method, ...args) => actors.at(id, options)[method](...args),
  get: (id, options) => actors.get(id, options),
  memory: () => process.memoryUsage.rss(),
  peakMemory: () => 1_024 * /VmHWM:\s*(\d+)/.exec(readFileSync('/proc/self/status', 'utf8'))[1],
  stop: () => cluster.stop(),
};

process.on('disconnect', () => process.exit());
process.on('message', async ([number, action, args]) => {
  try {
    process.send([number, await actions[action](...args)]);
  } catch ({ code, message }) {
    process.send([number, undefined, { code, message }]);
  }
});
