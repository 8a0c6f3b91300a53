/**
 * The network of a simulated cluster: messages are lost, doubled, late or held back by a test, and links are cut,
 * each direction by itself.
 */
import type { NodeId, Random } from '@quorate/core';
import type { Envelope, NetworkConditions } from './cluster-settings.ts';

export const perfectNetwork: NetworkConditions = { delayMs: [0, 0], lossChance: 0, duplicateChance: 0 };

export class SimulatedNetwork<M> {
  conditions: NetworkConditions;
  /** Messages for which this is true are held back in `held` instead of sent. */
  hold: (envelope: Envelope<M>) => boolean = () => false;
  held: Envelope<M>[] = [];
  readonly #members: readonly NodeId[];
  readonly #random: Random;
  readonly #cut = new Set<string>();

  constructor(members: readonly NodeId[], random: Random, conditions: NetworkConditions) {
    this.#members = members;
    this.#random = random;
    this.conditions = conditions;
  }

  /** @returns how long each copy of the message takes to arrive; none if it is lost or held back */
  send(envelope: Envelope<M>): readonly number[] {
    if (this.hold(envelope)) {
      this.held.push(envelope);
      return [];
    }
    const { lossChance, duplicateChance, delayMs } = this.conditions;
    if (this.#random.chance(lossChance)) return [];
    const delays = [drawBetween(this.#random, delayMs)];
    if (this.#random.chance(duplicateChance)) delays.push(drawBetween(this.#random, delayMs) * 3);
    return delays;
  }

  /** Removes the held messages for which `matches` holds. @returns them, in the order in which they were sent */
  takeHeld(matches: (envelope: Envelope<M>) => boolean): readonly Envelope<M>[] {
    const taken = this.held.filter(matches);
    this.held = this.held.filter((envelope) => !taken.includes(envelope));
    return taken;
  }

  isCut(from: string, to: string): boolean {
    return this.#cut.has(`${from}>${to}`);
  }

  cutOneWay(from: string, to: string): void {
    this.#cut.add(`${from}>${to}`);
  }

  /** Only nodes of the same side reach each other; a node in no side is alone. */
  partition(sides: readonly (readonly string[])[]): void {
    this.#cut.clear();
    for (const from of this.#members) {
      for (const to of this.#members) {
        const isTogether = sides.some((side) => side.includes(from) && side.includes(to));
        if (from !== to && !isTogether) this.cutOneWay(from, to);
      }
    }
  }

  /** All links are whole again, and lose and delay nothing. What is held back stays in `held`. */
  heal(): void {
    this.#cut.clear();
    this.conditions = perfectNetwork;
    this.hold = () => false;
  }
}

/** A number drawn evenly from a range. */
export function drawBetween(random: Random, [min, max]: readonly [min: number, max: number]): number {
  return min + random.next() * (max - min);
}
