/** Nodes in one thread under one manual clock, connected by loopback links. */

import type { NodeRuntimeOptions } from '../../src/actor/node-runtime.ts';
import { NodeRuntime } from '../../src/actor/node-runtime.ts';
import { type NodeId, seededRandom } from '../../src/index.ts';
import { type ConditionedLink, conditionedLink } from '../../src/link/conditions.ts';
import { loopbackLink } from '../../src/link/loopback.ts';
import { type ManualClock, manualClock } from '../manual-clock.ts';

export interface Nodes {
  readonly clock: ManualClock;
  node(name: string): NodeRuntime;
  link(from: string, to: string): ConditionedLink;
  /** Replaces a node by its next incarnation. */
  restart(name: string): NodeRuntime;
}

export function nodes(names: readonly string[], options: Partial<NodeRuntimeOptions> = {}): Nodes {
  const clock = manualClock();
  const random = seededRandom(1);
  const runtimes = new Map<string, NodeRuntime>();
  const links = new Map<string, ConditionedLink>();
  const get = <V>(map: Map<string, V>, key: string): V => {
    const value = map.get(key);
    if (value === undefined) throw new Error(`no ${key}`);
    return value;
  };
  const lives = new Map<string, number>();
  const begin = (name: string): NodeRuntime => {
    const life = lives.get(name) ?? -1;
    lives.set(name, life + 1);
    const ownRandom = random.fork(`${name}#${life + 1}`);
    const runtime = new NodeRuntime({ node: name as NodeId, clock, random: ownRandom, ...options });
    runtimes.set(name, runtime);
    return runtime;
  };
  const attach = (from: string, to: string): void => {
    const straight = loopbackLink(clock, (frame) => get(runtimes, to).receiveFrame(from as NodeId, frame));
    const link = conditionedLink(straight, { clock, random: random.fork(`${from}>${to}`) });
    links.set(`${from}>${to}`, link);
    get(runtimes, from).attachLink(to as NodeId, link, get(lives, to));
  };
  for (const name of names) begin(name);
  for (const from of names) for (const to of names) if (from !== to) attach(from, to);
  return {
    clock,
    node: (name) => get(runtimes, name),
    link: (from, to) => get(links, `${from}>${to}`),
    restart(name) {
      const runtime = begin(name);
      for (const peer of names) {
        if (peer === name) continue;
        attach(peer, name);
        attach(name, peer);
      }
      return runtime;
    },
  };
}
