/** The running actors that `ActorSystem.spawn` has started on workers, which a restart of their node starts again. */
import { type Address, addressOf } from '../actor/address.ts';
import type { SpawnOptions } from '../actor/behavior.ts';
import type { Clock } from '../async/clock.ts';
import { CodedError, errorToData, messageOf } from '../errors/coded-error.ts';
import { type NodeHandle, settlesWithin } from './node-handle.ts';

interface Placement {
  readonly node: string;
  readonly address: Address;
  readonly start: (handle: NodeHandle) => Promise<void>;
  /** The thread on which it was last started. */
  runsOn: NodeHandle | undefined;
}

/** Actors start again in their first order, as one may need another. A slow one delays the next only this long. */
const respawnWaitMs = 1_000;

export class Placements {
  /** By id. It includes spawns in progress, because an actor may end before its spawn is answered. */
  readonly #placements = new Map<number, Placement>();
  /** The ids of the spawns that have succeeded. */
  readonly #ids = new Map<Address, number>();
  readonly #clock: Clock;
  readonly #onChange: () => void;
  #lastId = 0;

  /** @param onChange called when an actor has started again or is forgotten */
  constructor(clock: Clock, onChange: () => void) {
    this.#clock = clock;
    this.#onChange = onChange;
  }

  /** @returns the id of the placement */
  async spawn(
    handle: NodeHandle,
    name: string,
    moduleUrl: string,
    options: SpawnOptions,
    isMember = false,
  ): Promise<number> {
    const id = ++this.#lastId;
    const address = addressOf(handle.node, name);
    const start = async (on: NodeHandle): Promise<void> => {
      const membership = on === handle ? 'founding' : 'returning';
      await on.call((control) =>
        control.spawn(name, moduleUrl, options, id, isMember ? membership : undefined),
      );
      placement.runsOn = on;
    };
    const placement: Placement = { node: handle.node, address, start, runsOn: undefined };
    this.#placements.set(id, placement);
    try {
      await start(handle);
    } catch (error) {
      this.forget(id);
      throw error;
    }
    // A restart with `respawn: false` leaves the record of an earlier actor at this address.
    const replaced = this.#ids.get(address);
    if (replaced !== undefined) this.forget(replaced);
    if (this.#placements.has(id)) this.#ids.set(address, id);
    return id;
  }

  /** The thread on which the actor was last started; undefined if it has ended. */
  threadOf(id: number): NodeHandle | undefined {
    return this.#placements.get(id)?.runsOn;
  }

  /** Starts each actor of a node, even if others fail. @throws CodedError that names all which have failed */
  async respawn(handle: NodeHandle): Promise<void> {
    const failures = new Map<Address, unknown>();
    const starts: Promise<void>[] = [];
    for (const id of [...this.#ids.values()]) {
      const placement = this.#placements.get(id);
      if (placement?.node !== handle.node) continue;
      const started = placement.start(handle).then(this.#onChange, (error: unknown) => {
        // An actor that was stopped meanwhile has not failed.
        if (this.#placements.has(id)) failures.set(placement.address, error);
      });
      starts.push(started);
      await settlesWithin(this.#clock, started, respawnWaitMs);
    }
    await Promise.all(starts);
    const [first] = failures.values();
    if (failures.size === 0) return;
    if (!handle.isUp) throw first;
    const { code, details } = errorToData(first);
    const list = [...failures].map(([address, error]) => `${address}: ${messageOf(error)}`).join('; ');
    const line = `node ${handle.node} is up, but not all of its actors have started: ${list}`;
    const all = { ...details, addresses: [...failures.keys()] };
    throw new CodedError(code as CodedError['code'], line, all, { cause: first });
  }

  forget(id: number): void {
    const address = this.#placements.get(id)?.address;
    if (address === undefined) return;
    this.#placements.delete(id);
    if (this.#ids.get(address) === id) this.#ids.delete(address);
    this.#onChange();
  }

  forgetAddress(address: Address): void {
    const id = this.#ids.get(address);
    if (id !== undefined) this.forget(id);
  }

  forgetNode(node: string): void {
    for (const [id, placement] of this.#placements) if (placement.node === node) this.forget(id);
  }
}
