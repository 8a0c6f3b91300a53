/**
 * The catalog of the named groups, which is part of the replicated state of group 0.
 *
 * An entry fixes the first epoch of its group. So all nodes agree on who votes there, however late
 * they learn of the group. It holds no path, because another machine has the module somewhere else.
 */
import { integer, list, type NodeId, optional, text, tuple } from '@quorate/core';
import { decodeNextEpoch, encodeNextEpoch, leastCounted, type NextEpoch } from './epoch.ts';
import { groupsMax, namedGroupsMax } from './tuning.ts';

/** What a client says of a group that it wants. */
export interface WantedGroup {
  readonly name: string;
  /** Stands for the module of the state machine; each process resolves it independently. */
  readonly key: string;
  /** Of the state machine. */
  readonly version: number;
}

/** What clients are told of a group. */
export interface NamedGroup extends WantedGroup {
  /** From `groupsMax` on; the numbers below are for the option `groups`. */
  readonly number: number;
  /** For a placed group, the newest epoch that is known to be established. The group may be in a later one already. */
  readonly placement?: NextEpoch;
}

export interface CatalogEntry extends NamedGroup {
  readonly firstEpoch: NextEpoch;
}

/** With the number, a late message about a removed group does not touch a later one of the same name. */
export type GroupId = Pick<NamedGroup, 'name' | 'number'>;

/** Says that an epoch of a placed group is established. */
export interface Placed extends GroupId {
  readonly epoch: NextEpoch;
}

export class GroupCatalog {
  #entries = new Map<string, CatalogEntry>();
  #nextNumber = groupsMax;
  #changes = 0;

  /** Grows with every change. It is not replicated. */
  get changes(): number {
    return this.#changes;
  }

  /** The number that the next group gets. None is given twice. */
  get nextNumber(): number {
    return this.#nextNumber;
  }

  get(name: string): CatalogEntry | undefined {
    return this.#entries.get(name);
  }

  /** By ascending number. */
  entries(): Iterable<CatalogEntry> {
    return this.#entries.values();
  }

  /**
   * Adds a group, unless there is one of this name.
   * @param like the epoch whose algorithm, members and disks the group begins with
   * @param members of a placed group: some of those of `like`
   * @returns the group of this name; undefined when the catalog is full
   */
  create(wanted: WantedGroup, like: NextEpoch, members?: readonly NodeId[]): CatalogEntry | undefined {
    const known = this.#entries.get(wanted.name);
    if (known !== undefined || this.#entries.size >= namedGroupsMax) return known;
    const number = this.#nextNumber;
    this.#nextNumber += 1;
    // The members take turns, so that they come to lead equally many groups.
    const designatedLeader = like.members[number % like.members.length];
    const placement = members && this.#firstPlacement(like, members);
    const firstEpoch = placement ?? { ...like, number: 1, designatedLeader, machineVersion: undefined };
    const entry = { ...wanted, number, firstEpoch, ...(placement && { placement }) };
    this.#entries.set(entry.name, entry);
    this.#changes += 1;
    return entry;
  }

  /** Whether this is a later epoch of a placed group than the catalog has. */
  isNews({ name, number, epoch }: Placed): boolean {
    const entry = this.#entries.get(name);
    return entry?.number === number && entry.placement !== undefined && entry.placement.number < epoch.number;
  }

  place(placed: Placed): void {
    const entry = this.#entries.get(placed.name);
    if (entry === undefined || !this.isNews(placed)) return;
    this.#entries.set(entry.name, { ...entry, placement: placed.epoch });
    this.#changes += 1;
  }

  remove({ name, number }: GroupId): void {
    if (this.#entries.get(name)?.number !== number) return;
    this.#entries.delete(name);
    this.#changes += 1;
  }

  #firstPlacement(like: NextEpoch, members: readonly NodeId[]): NextEpoch {
    const { algorithm, disks, hashNamesOpener, level } = like;
    const leaders = [...this.entries()].map(({ placement }) => placement?.designatedLeader);
    return {
      number: 1,
      algorithm,
      acceptQuorum: undefined,
      members,
      disks: new Map([...disks].filter(([node]) => members.includes(node))),
      designatedLeader: leastCounted(members, leaders),
      machineVersion: undefined,
      hashNamesOpener,
      level,
    };
  }

  /** As a MessagePack value. */
  save(): unknown {
    const entries = [...this.entries()].map((one) => [
      encodeNamedGroup(one),
      encodeNextEpoch(one.firstEpoch),
    ]);
    return [this.#nextNumber, entries];
  }

  /** @param saved null for a snapshot from before there were named groups. @throws CodedError ERR_FRAME_INVALID */
  restore(saved: unknown): void {
    const [nextNumber, entries] = savedSchema(saved ?? [groupsMax, []], 'catalog');
    this.#nextNumber = nextNumber;
    this.#changes += 1;
    this.#entries = new Map(entries.map(([group, firstEpoch]) => [group.name, { ...group, firstEpoch }]));
  }
}

const wantedSchema = tuple(text(128), text(128), integer(1));
const namedSchema = tuple(integer(groupsMax), decodeWantedGroup, optional(decodeNextEpoch));
const placedSchema = tuple(text(128), integer(groupsMax), decodeNextEpoch);
const savedSchema = tuple(integer(groupsMax), list(tuple(decodeNamedGroup, decodeNextEpoch), namedGroupsMax));

export function encodeWantedGroup({ name, key, version }: WantedGroup): unknown {
  return [name, key, version];
}

/** @throws CodedError ERR_FRAME_INVALID */
export function decodeWantedGroup(wire: unknown, at: string): WantedGroup {
  const [name, key, version] = wantedSchema(wire, at);
  return { name, key, version };
}

export function encodeNamedGroup(group: NamedGroup): unknown {
  const placement = group.placement === undefined ? [] : [encodeNextEpoch(group.placement)];
  return [group.number, encodeWantedGroup(group), ...placement];
}

/** @throws CodedError ERR_FRAME_INVALID */
export function decodeNamedGroup(wire: unknown, at: string): NamedGroup {
  const [number, wanted, placement] = namedSchema(withThirdField(wire), at);
  return { ...wanted, number, ...(placement && { placement }) };
}

/** Only a placed group has a third field, in the catalog and in the entry that creates it. */
export function withThirdField(wire: unknown): unknown {
  return Array.isArray(wire) && wire.length === 2 ? [...wire, null] : wire;
}

export function encodePlaced({ name, number, epoch }: Placed): unknown {
  return [name, number, encodeNextEpoch(epoch)];
}

/** @throws CodedError ERR_FRAME_INVALID */
export function decodePlaced(wire: unknown, at: string): Placed {
  const [name, number, epoch] = placedSchema(wire, at);
  return { name, number, epoch };
}
