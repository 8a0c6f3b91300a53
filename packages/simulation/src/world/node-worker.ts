/** The simulated worker of a node. It runs the real control plane, and lets a run look at the replicas. */

import type { Platform } from '@quorate/cluster/platform/platform';
import type { StoreReplica } from '@quorate/cluster/store/node/store-replica';
import type { ReplicaTuning } from '@quorate/consensus';
import { nodeActorName } from '@quorate/consensus/format/names';
import type { OpenedReplica } from '@quorate/consensus/replica/open-replica';
import type { NodeId } from '@quorate/core';
import {
  type NodeBirth,
  type NodeRuntime,
  type NodeThread,
  type RemoteControl,
  serveNode,
} from '@quorate/core/internal';
import { portMs } from './simulated-port.ts';
import type { SimulatedThread } from './simulated-thread.ts';

export interface NodeProbes {
  /** Overrides what the options give the nodes, also with values that no option allows. */
  readonly tuning?: Partial<ReplicaTuning> | undefined;
  /** Called when a node cannot be opened, or has stopped permanently. */
  readonly onFailure?: (error: unknown) => void;
  readonly onEtcdReplica?: (group: number, replica: StoreReplica) => void;
}

interface NodeWorkerParts extends NodeProbes {
  readonly main: SimulatedThread;
  readonly thread: SimulatedThread;
  readonly platform: Platform;
  readonly onExit: (exitCode: number, failure: unknown) => void;
}

const startMsMax = 30;

export class NodeWorker implements NodeThread {
  readonly name: NodeId;
  /** Differs between all threads that have run this node. */
  readonly life: number;
  readonly clock: SimulatedThread;
  readonly runtime: NodeRuntime;
  readonly control: RemoteControl;
  /** Of its replicas, by group. */
  readonly states: Map<number, OpenedReplica['state']> = new Map();
  /** Whether anything ran on this node since the last check. */
  isTouched = false;
  readonly #parts: NodeWorkerParts;
  readonly #opened = new Map<number, OpenedReplica>();

  constructor(birth: NodeBirth, parts: NodeWorkerParts) {
    const { main, thread, platform } = parts;
    const { time } = thread.kernel.world;
    const reach = (from: SimulatedThread, to: SimulatedThread) =>
      new Promise<void>((resolve) => from.output(() => time.after(portMs, () => to.whenRunning(resolve))));
    const between =
      (from: SimulatedThread, to: SimulatedThread) =>
      <Given extends unknown[], Result>(call: (...given: Given) => Result | Promise<Result>) =>
      (...given: Given): Promise<Result> =>
        reach(from, to)
          .then(() => call(...given))
          .finally(() => reach(to, from));
    const [inMain, inNode] = [between(thread, main), between(main, thread)];
    const settings = {
      ...birth,
      onReports: inMain(birth.onReports),
      onActorEnded: inMain(birth.onActorEnded),
    };
    const { runtime, control } = serveNode(settings, platform, () => undefined);
    this.name = birth.node;
    this.life = time.steps;
    this.clock = thread;
    this.runtime = runtime;
    this.#parts = parts;
    this.control = {
      ready: inNode(() => thread.takeTime(startMsMax).then(control.ready)),
      attach: inNode(control.attach),
      peerEnded: inNode(control.peerEnded),
      setConditions: inNode(control.setConditions),
      inspect: inNode(control.inspect),
      pause: inNode(control.pause),
      flush: inNode(control.flush),
      catchUp: inNode(control.catchUp),
      stopActors: inNode(control.stopActors),
      stop: inNode(control.stop),
      spawn: (name, url, options, ...rest) => {
        const copy = structuredClone(options.argument);
        const isOfCluster = !birth.isStandalone && name === nodeActorName;
        const argument = isOfCluster ? this.#withProbes(copy as { tuning: ReplicaTuning }) : copy;
        return inNode(control.spawn)(name, url, { ...options, argument }, ...rest);
      },
    };
  }

  get replicas(): Iterable<OpenedReplica> {
    return this.#opened.values();
  }

  /** The replica of group 0; undefined while the node is recovering. */
  get opened(): OpenedReplica | undefined {
    return this.openedOf(0);
  }

  openedOf(group: number): OpenedReplica | undefined {
    return this.#opened.get(group);
  }

  /** The thread dies of an uncaught error. */
  crash(): void {
    this.terminate(new Error('the simulation has ended this thread'));
  }

  terminate(failure?: Error): void {
    if (this.clock.isEnded) return;
    this.clock.end();
    this.#parts.main.after(1, () => this.#parts.onExit(1, failure));
  }

  async block(): Promise<boolean> {
    this.clock.pause();
    return true;
  }

  unblock(): void {
    this.clock.resume();
  }

  /** No simulated thread hangs when it is terminated. */
  abandon(): void {}

  /** The actor of a node passes its whole argument on as options. Between real threads it cannot contain functions. */
  #withProbes(argument: { readonly tuning: ReplicaTuning }): object {
    const { tuning, onFailure, onEtcdReplica } = this.#parts;
    const tuned = { ...argument, tuning: { ...argument.tuning, ...tuning } };
    if ('seen' in argument)
      return {
        ...tuned,
        onOpened: (group: number, replica: StoreReplica) => {
          this.states.set(group, replica.state);
          onEtcdReplica?.(group, replica);
        },
      };
    return {
      ...tuned,
      onFailure,
      onOpened: (opened: OpenedReplica) => {
        this.#opened.set(opened.group, opened);
        this.states.set(opened.group, opened.state);
      },
      onClosed: (group: number) => {
        this.#opened.delete(group);
        this.states.delete(group);
      },
    };
  }
}
