/** An instance in a process of its own, with one definition. `../child.ts` is the other side. */
import { Cluster } from '@quorate/consensus';
import { DurableActors } from '@quorate/services';

const patient = { timeoutMs: 60_000 };
let cluster;
let actors;

const actions = {
  async start(postgres, module) {
    const log = { debug() {}, info() {}, warn() {}, error() {} };
    const stateMachines = { account: new URL(module) };
    cluster = await Cluster.start({
      storage: { postgres },
      stateMachines,
      log,
      startTimeoutMs: patient.timeoutMs,
    });
    actors = await DurableActors.open(cluster, 'account', (await import(module)).default, patient);
  },
  call: (id, options, method, ...args) => actors.at(id, options)[method](...args),
  get: (id, options) => actors.get(id, options),
  memory: () => process.memoryUsage.rss(),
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
