/** Puts the time and the randomness of the handler and the client under the seed, and makes the process look like a page. */
import { type Clock, type Random, systemClock, type Timer } from '@quorate/core';

/** A message reaches the other tabs within this time. */
export const channelMsMax = 20;

function channelsOn(clock: Clock, random: Random) {
  const open = new Set<Channel>();
  class Channel {
    readonly name: string;
    onmessage: ((event: { data: unknown }) => void) | null = null;

    constructor(name: string) {
      this.name = name;
      open.add(this);
    }

    postMessage(data: unknown): void {
      for (const other of open)
        if (other !== this && other.name === this.name)
          clock.after(random.below(channelMsMax), () => open.has(other) && other.onmessage?.({ data }));
    }

    close(): void {
      open.delete(this);
    }
  }
  return Channel;
}

/** A stream reads a view again if it has been collected, and no seed decides when the garbage collector runs. */
class StrongRef<Target> {
  readonly deref: () => Target;

  constructor(target: Target) {
    this.deref = () => target;
  }
}

/** @returns a function that puts the real ones back */
export function simulateGlobals(clock: Clock, random: Random): () => void {
  const undos = [
    replace(systemClock, {
      nowMs: () => clock.nowMs(),
      after: (delayMs: number, run: () => void) => clock.after(delayMs, run),
    }),
    replace(globalThis, {
      setTimeout: (run: (...given: unknown[]) => void, delayMs = 0, ...given: unknown[]) =>
        clock.after(delayMs, () => run(...given)),
      clearTimeout: (timer?: Timer) => timer?.cancel(),
      document: Object.assign(new EventTarget(), { hidden: false }),
      BroadcastChannel: channelsOn(clock, random),
      WeakRef: StrongRef,
    }),
    replace(Date, { now: () => clock.wallMs() }),
    replace(Math, { random: () => random.next() }),
    replace(crypto, { getRandomValues: (array: Uint32Array) => array.map(() => random.below(2 ** 32)) }),
  ];
  return () => {
    for (const undo of undos) undo();
  };
}

function replace(owner: object, fields: Record<string, unknown>): () => void {
  const originals = Object.getOwnPropertyDescriptors(owner);
  for (const [name, value] of Object.entries(fields))
    Object.defineProperty(owner, name, { value, configurable: true, writable: true });
  return () => {
    for (const name of Object.keys(fields)) {
      const original = originals[name];
      if (original) Object.defineProperty(owner, name, original);
      else Reflect.deleteProperty(owner, name);
    }
  };
}
