/**
 * The hand-over and the backup of a service are functions in the process that has spawned it, which may be a guest. The
 * owner borrows them from a guest when its own process lacks them.
 */

import { callTimeoutMsMax } from '@quorate/consensus/client/waiting-call';
import { reservedKeyOf } from '@quorate/consensus/format/names';
import { CodedError, type NodeId } from '@quorate/core';
import { pause, whenAborted } from '@quorate/core/internal';
import type { App } from '../../app/app.ts';
import type { MemorySaving, ServiceMemory } from '../../groups/service-actor.ts';
import type { HandOver, HandOverStep } from '../../groups/service-hand-over.ts';
import type { LapsingStep } from '../../membership/hand-over.ts';
import type { NodeLinks } from './node-links.ts';
import type { Handlers, IncomingCall, OutgoingCall, RemoteCalls } from './remote-calls.ts';
import type { NeededStep } from './roster.ts';

type Phase = Omit<HandOver, 'signal' | 'onProgress'>;

/** A phase that a guest has completed. It ends early if the link to that guest is lost. */
interface Run {
  readonly hasEnded: boolean;
}

/** How long a step waits for a guest that has it. After a takeover the guests need a moment to come back. */
const lenderWaitMs = 3_000;
/** How long a step waits for this guest's links to the nodes that leave. */
const linkWaitMs = 10_000;
const lookEveryMs = 50;

/** What a guest answers. */
export function lendingHandlers(app: App, links: NodeLinks): Handlers {
  const memoryOf = (name: unknown): ServiceMemory => {
    const memory = app.services.spawned.get(name as string)?.memory;
    if (memory === undefined) throw lacking(name as string);
    return memory;
  };
  return {
    async 'hand-over'(argument, { signal, callBack }) {
      const [{ name, isControlled }, phase] = argument as [NeededStep, Phase];
      const step = isControlled
        ? (await app.controlledHandOvers({ signal, timeoutMs: callTimeoutMsMax })).get(name)
        : app.services.spawned.get(name)?.handOver;
      if (step === undefined) throw lacking(name);
      const onProgress = (done: number, total: number): void =>
        void callBack([done, total]).catch(() => undefined);
      const leaving = phase.leaving.filter((node) => !phase.lost.includes(node));
      // Asks fail in the same way without a link as when a node is down, so a step could conclude that its data is gone.
      for (;;) {
        await requireLinks(app, links, leaving, signal);
        const losses = links.lossesOf(leaving);
        const attempt = new AbortController();
        whenAborted(signal, () => attempt.abort(signal.reason));
        await step({ ...phase, signal: attempt.signal, onProgress });
        if (links.lossesOf(leaving) === losses) break;
        attempt.abort(new CodedError('ERR_ABORTED', 'the link to a node broke during the hand-over'));
      }
      await callBack('done');
      // A phase lasts until its signal aborts, and only a call in progress can be aborted.
      await new Promise<void>((resolve) => whenAborted(signal, resolve));
    },
    'save-memory': (name, call) =>
      sendMemory((saving) => memoryOf(name).save(app.services.actorsOf(name as string), saving), call),
    'load-memory': (name, { callBack }) =>
      memoryOf(name).load(app.services.actorsOf(name as string), pulled(callBack)),
  };
}

/** @throws CodedError ERR_DATA_LOST if a node runs and this process cannot reach it */
async function requireLinks(
  app: App,
  links: NodeLinks,
  nodes: readonly string[],
  signal: AbortSignal,
): Promise<void> {
  for (let waitedMs = 0; ; waitedMs += lookEveryMs) {
    signal.throwIfAborted();
    const missing = links.dialling.filter((node) => nodes.includes(node));
    if (missing.length === 0) return;
    if (waitedMs >= linkWaitMs) {
      const line = `the process that moves the data of ${missing.join(', ')} has no connection to it`;
      throw new CodedError('ERR_DATA_LOST', line, { nodes: missing });
    }
    await pause(app.clock, lookEveryMs, signal);
  }
}

async function* pulled(callBack: IncomingCall['callBack']): AsyncGenerator<Uint8Array> {
  for (let chunk = await callBack(null); chunk instanceof Uint8Array; chunk = await callBack(null))
    yield chunk;
}

/** Answers a call with a stream: chunks of bytes, and between them the names of missing nodes. */
export async function sendMemory(
  save: (saving: MemorySaving) => AsyncIterable<Uint8Array>,
  { signal, callBack }: IncomingCall,
): Promise<void> {
  const onMissing = (node: string): void => void callBack(node).catch(() => undefined);
  for await (const chunk of save({ signal, onMissing })) {
    signal.throwIfAborted();
    await callBack(chunk);
  }
}

/** The other end of {@link sendMemory}. The sender waits until each chunk has been consumed. */
export async function* receiveMemory(
  call: (options: OutgoingCall) => Promise<unknown>,
  saving: MemorySaving,
): AsyncGenerator<Uint8Array> {
  const ending = new AbortController();
  const stopListening = whenAborted(saving.signal, () => ending.abort());
  const waiting: { readonly chunk: Uint8Array; readonly consumed: () => void }[] = [];
  let wake = (): void => undefined;
  let isOver = false;
  const onCallback = (value: unknown): unknown => {
    if (!(value instanceof Uint8Array)) return saving.onMissing(String(value));
    if (ending.signal.aborted) return undefined;
    wake();
    return new Promise<void>((consumed) => waiting.push({ chunk: value, consumed }));
  };
  const done = call({ signal: ending.signal, onCallback }).finally(() => {
    isOver = true;
    wake();
  });
  done.catch(() => undefined);
  try {
    while (!isOver) {
      const [next] = waiting;
      if (next === undefined)
        await new Promise<void>((resolve) => {
          wake = resolve;
        });
      else {
        yield next.chunk;
        waiting.shift()?.consumed();
      }
    }
    await done;
  } finally {
    stopListening();
    ending.abort();
    for (const { consumed } of waiting) consumed();
  }
}

/** The owner's side. */
export class BorrowedServices {
  readonly #app: App;
  readonly #calls: RemoteCalls;
  /** A step stays needed when its guests have left, because the data is still on the nodes. */
  readonly #needed: Map<string, NeededStep>;
  /** What each connected guest has, as `step NAME` and `memory NAME`. */
  readonly #lenders = new Map<NodeId, Set<string>>();

  constructor(app: App, calls: RemoteCalls, inherited: readonly NeededStep[]) {
    this.#app = app;
    this.#calls = calls;
    this.#needed = new Map(inherited.map((step) => [step.name, step]));
  }

  /** Those of all processes, this one included. */
  get needed(): readonly NeededStep[] {
    const needed = new Map(this.#needed);
    for (const name of this.#app.controller.groups)
      needed.set(name, { name, isControlled: true, hasOwnTimeouts: true });
    for (const [name, { handOver }] of this.#app.services.spawned)
      if (handOver !== undefined)
        needed.set(name, { name, isControlled: false, hasOwnTimeouts: handOver.hasOwnTimeouts === true });
    return [...needed.values()];
  }

  addStep(guest: NodeId, step: NeededStep): void {
    this.#needed.set(step.name, step);
    this.#add(guest, `step ${step.name}`);
  }

  /** The memory of a service that `guest` has spawned. Any guest that has spawned it can save it later. */
  addMemory(guest: NodeId, name: string): ServiceMemory {
    this.#add(guest, `memory ${name}`);
    const save = async (options: OutgoingCall): Promise<unknown> =>
      this.#calls.call(await this.#lenderOf('memory', name, options.signal), 'save-memory', name, options);
    return {
      save: (_, saving) => receiveMemory(save, saving),
      load: async (_, saved) => {
        const chunks = saved[Symbol.asyncIterator]();
        const onCallback = async (): Promise<unknown> => (await chunks.next()).value;
        await this.#calls.call(guest, 'load-memory', name, { onCallback }).finally(() => chunks.return?.());
      },
    };
  }

  left(guest: NodeId): void {
    this.#lenders.delete(guest);
  }

  /** The catalog has to be up to date. The steps of the owner's own process override these. */
  handOvers(): ReadonlyMap<string, LapsingStep> {
    const { named } = this.#app.connection;
    const steps = new Map<string, LapsingStep>();
    for (const needed of this.#needed.values()) {
      if (needed.isControlled && named.numberOf(needed.name, reservedKeyOf(needed.name)) === undefined)
        continue;
      let latest: Run | undefined;
      const step: HandOverStep = async (handOver) => {
        latest = undefined;
        latest = await this.#handOver(needed, handOver);
      };
      const hasLapsed = (): boolean => latest?.hasEnded === true;
      steps.set(needed.name, Object.assign(step, { hasOwnTimeouts: needed.hasOwnTimeouts, hasLapsed }));
    }
    return steps;
  }

  async #handOver(step: NeededStep, { signal, onProgress, ...phase }: HandOver): Promise<Run> {
    for (;;) {
      const guest = await this.#lenderOf('step', step.name, signal);
      try {
        return await new Promise<Run>((resolve, reject) => {
          const run = { hasEnded: false };
          const onCallback = (value: unknown): void =>
            Array.isArray(value) ? onProgress(Number(value[0]), Number(value[1])) : resolve(run);
          this.#calls
            .call(guest, 'hand-over', [step, phase], { signal, onCallback })
            .catch((error: unknown) => {
              run.hasEnded = true;
              reject(error);
            });
        });
      } catch (error) {
        // Any phase may be repeated, so another guest continues for one that has left.
        if (this.#lenders.has(guest)) throw error;
      }
    }
  }

  #add(guest: NodeId, part: string): void {
    this.#lenders.set(guest, (this.#lenders.get(guest) ?? new Set<string>()).add(part));
  }

  async #lenderOf(kind: 'step' | 'memory', name: string, signal: AbortSignal | undefined): Promise<NodeId> {
    for (let waitedMs = 0; waitedMs < lenderWaitMs; waitedMs += lookEveryMs) {
      signal?.throwIfAborted();
      const [guest] = [...this.#lenders].find(([, parts]) => parts.has(`${kind} ${name}`)) ?? [];
      if (guest !== undefined) return guest;
      await pause(this.#app.clock, lookEveryMs, signal);
    }
    throw lacking(name);
  }
}

function lacking(name: string): CodedError {
  const line = `the nodes hold data of ${name}, but no running process has opened it. Open it in this process first`;
  return new CodedError('ERR_MODULE_INVALID', line, { name });
}
