/**
 * Verbs of orders that an app carries out one after the other: `Cluster.reconfigure`, `Cluster.replace` and
 * `faults.restart`. The verbs of `epochs.ts` ask the leader directly, without an app.
 */

import type { CallOptions } from '@quorate/consensus';
import { CodedError, type NodeId } from '@quorate/core';
import { algorithmSource } from '../../algorithms.ts';
import type { SimulatedApp } from '../../cluster/simulated-app.ts';
import type { ScenarioRunner } from '../scenario-runner.ts';
import { durationMs, type Verb, verb } from '../verb.ts';

type Order = (app: SimulatedApp, options: CallOptions) => Promise<number>;

/** @param limit a duration or a signal, after which the order is given up */
async function give(
  runner: ScenarioRunner,
  what: string,
  limit: string | { readonly signal: AbortSignal },
  order: Order,
): Promise<void> {
  const options = typeof limit === 'string' ? { timeoutMs: durationMs(limit) } : limit;
  try {
    runner.say(`epoch ${await order(runner.app, options)}: ${what}`);
  } catch (error) {
    if (!(error instanceof CodedError)) throw error;
    runner.say(`order of ${what} -> ${error.code}`);
  }
}

function members(runner: ScenarioRunner, names: string, limit: Parameters<typeof give>[2]): Promise<void> {
  const order: Order = (app, options) => app.orders.reconfigure({ members: names.split(' ') }, options);
  return give(runner, `members ${names}`, limit, order);
}

function replacement(runner: ScenarioRunner, node: string, time: string): Promise<void> {
  return give(runner, `replacement of ${node}`, time, (app, options) => app.orders.replace(node, options));
}

export const orderVerbs: readonly Verb[] = [
  verb('order members NODES within TIME', (runner, { NODES, TIME }) =>
    runner.finish(members(runner, NODES, TIME)),
  ),
  /** The leader is not told that it was given up, and goes on with it. */
  verb('order members NODES and give it up after TIME', (runner, { NODES, TIME }) => {
    const controller = new AbortController();
    runner.time.after(durationMs(TIME), () => controller.abort());
    return runner.finish(members(runner, NODES, { signal: controller.signal }));
  }),
  verb('order algorithm ALGORITHM within TIME', (runner, { ALGORITHM, TIME }) =>
    runner.finish(
      give(runner, `algorithm ${ALGORITHM}`, TIME, (app, options) =>
        app.orders.reconfigure({ algorithm: algorithmSource('algorithm', ALGORITHM) }, options),
      ),
    ),
  ),
  verb('order replacement of NODE within TIME', (runner, { NODE, TIME }) =>
    runner.finish(replacement(runner, NODE, TIME)),
  ),
  /** These do not wait for the outcome: another order may follow at once. */
  verb('begin order of members NODES within TIME', (runner, { NODES, TIME }) =>
    runner.begin(members(runner, NODES, TIME)),
  ),
  verb('begin order of replacement of NODE within TIME', (runner, { NODE, TIME }) =>
    runner.begin(replacement(runner, NODE, TIME)),
  ),
  verb('order restart of NODE', (runner, { NODE }) => {
    runner.stopped.delete(NODE as NodeId);
    return runner.finish(runner.app.lifecycle.restart(NODE as NodeId));
  }),
  /** Of a node that was removed: if it is added again, it begins on a blank disk. */
  verb('throw away the disk of former NODE', (runner, { NODE }) => runner.cluster.forgetDisk(NODE as NodeId)),
  verb('await blank disk of NODE within TIME', (runner, { NODE, TIME }) => {
    const { disk } = runner.node(NODE);
    return runner.until(() => runner.node(NODE).disk !== disk, durationMs(TIME), `${NODE} has a blank disk`);
  }),
  verb('expect NODES vote within TIME', (runner, { NODES, TIME }) => {
    const votes = (): boolean =>
      runner.nodes(NODES).every(({ opened }) => opened?.replica.run.votingRole === 'voter');
    return runner.until(votes, durationMs(TIME), `${NODES} vote`);
  }),
];
