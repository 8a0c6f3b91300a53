/** The actors of a node by name: who may take a name, and which actors a stop has to wait for. */
import { CodedError, optionInvalid } from '../errors/coded-error.ts';
import { Cell, type CellHost } from './actor-cell.ts';
import { addressOf, checkName, nameLengthMax } from './address.ts';
import { type ActorDefinition, isActorDefinition, type SpawnOptions } from './behavior.ts';
import type { Party } from './death-watch.ts';
import type { Membership } from './pool-member.ts';
import { checkSpawnOptions } from './spawn-options.ts';

type NameLost = (name: string, reason: 'stopped' | 'failed') => void;

export class CellTable {
  /** The actors that messages can reach. */
  readonly reachable = new Map<string, Cell>();
  /** Also those that have ended or lost their name, until they have released their resources. */
  readonly #present = new Set<Cell>();
  /** Among these, the latest of each name. */
  readonly #holders = new Map<string, Cell>();
  /** Those that are stopping, and have lost their name to a successor. */
  readonly #displaced = new Set<Cell>();
  /** Whether all actors were told to stop. One that started later would be ended in the middle of its work. */
  #isStopping = false;
  #lastNameNumber = 0;
  #isStopped = false;
  readonly #host: CellHost;
  readonly #onNameLost: NameLost;

  /** @param onNameLost called when messages can no longer reach the actor that had the name */
  constructor(host: CellHost, onNameLost: NameLost) {
    this.#host = host;
    this.#onNameLost = onNameLost;
  }

  spawn(
    parent: Cell | undefined,
    name: string,
    definition: ActorDefinition,
    options: SpawnOptions,
    membership?: Membership,
  ): Cell {
    checkName('name', name);
    if (this.#isStopped || (this.#isStopping && parent === undefined))
      throw new CodedError('ERR_STOPPED', `spawn ${name}: node ${this.#host.node} has stopped`);
    if (!isActorDefinition(definition)) {
      throw new CodedError('ERR_MODULE_INVALID', `spawn ${name}: not made by defineActor`);
    }
    const predecessor = this.#holders.get(name);
    // An actor ends after its descendants, so none of them can be its successor.
    if (predecessor !== undefined && (!predecessor.isEnding || parent?.isWithin(predecessor)))
      throw optionInvalid('name', name, `a name not in use on node ${this.#host.node}`);
    checkSpawnOptions(options);
    // Watches are kept by name, so those of an actor that is stopping end when it loses its name.
    const displaced = this.reachable.get(name);
    if (displaced !== undefined) {
      this.#displaced.add(displaced);
      this.#onNameLost(name, 'stopped');
    }
    const cell = new Cell(this.#host, name, definition, options, parent, membership);
    this.reachable.set(name, cell);
    this.#holders.set(name, cell);
    this.#present.add(cell);
    parent?.children.add(cell);
    if (predecessor === undefined || predecessor.isGone) cell.start();
    else cell.startAfter(predecessor);
    return cell;
  }

  /** The actors that may be handling messages which were sent to `name`, or else to any name. */
  working(name?: string): Cell[] {
    const cells = [
      ...this.#displaced,
      ...(name === undefined ? this.reachable.values() : [this.reachable.get(name)]),
    ];
    return cells.filter((cell): cell is Cell => name === undefined || cell?.name === name);
  }

  nameUnder(parent: string): string {
    while (true) {
      const suffix = `~${++this.#lastNameNumber}`;
      const name = parent.slice(0, nameLengthMax - suffix.length) + suffix;
      if (!this.#holders.has(name)) return name;
    }
  }

  /** Must be called when a cell has ended. */
  remove(cell: Cell, reason: 'stopped' | 'failed'): void {
    const { name } = cell;
    this.#displaced.delete(cell);
    void cell.closed.then(() => {
      this.#present.delete(cell);
      if (this.#holders.get(name) === cell) this.#holders.delete(name);
    });
    if (this.reachable.get(name) === cell) {
      this.reachable.delete(name);
      this.#onNameLost(name, reason);
    }
  }

  async caughtUp(): Promise<void> {
    await Promise.all([...this.#present].map((cell) => cell.caughtUp()));
  }

  /** Stops the actor `name`, or else every actor. */
  async stop(withinMs: number, name?: string): Promise<void> {
    const named = name === undefined ? undefined : this.#holders.get(name);
    if (name !== undefined && named === undefined) return;
    if (name === undefined) this.#isStopping = true;
    // A parent stops its children when it no longer needs them.
    const cells =
      named === undefined ? [...this.#present].filter(({ parent }) => parent === undefined) : [named];
    for (const cell of cells) cell.stop(withinMs);
    await Promise.all(cells.map((cell) => cell.gone()));
  }

  stopChild(parent: Cell, { node, name }: Party): Promise<void> {
    const holder = this.#holders.get(name);
    if (node === this.#host.node && (holder === undefined || holder.parent === parent))
      return this.stop(this.#host.stopTimeoutMs, name);
    throw optionInvalid(
      'child',
      addressOf(node, name),
      `a child of ${addressOf(this.#host.node, parent.name)}`,
    );
  }

  /** Ends every actor at once. None can be spawned afterwards. */
  endAll(): void {
    for (const cell of [...this.#present]) cell.end('stopped', undefined);
    this.#isStopped = true;
  }

  /** Resolves when the lives that have ended have released their resources. */
  closed(): Promise<unknown> {
    return Promise.all([...this.#present].map((cell) => cell.closed));
  }
}
