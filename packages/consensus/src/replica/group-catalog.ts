/**
 * The catalog of the named groups, which is part of the replicated state of group 0.
 *
 * An entry never changes, and it fixes the first epoch of its group. So all nodes agree on who votes there, however late
 * they learn of the group. It holds no path, because another machine has the module somewhere else.
 */
import { integer, list, text, tuple } from '@quorate/core';
import { decodeNextEpoch, encodeNextEpoch, type NextEpoch } from './epoch.ts';
import { groupsMax, namedGroupsMax } from './tuning.ts';

/** What a client says of a group that it wants. */
export interface WantedGroup {
  readonly name: string;
  /** Stands for the module of the state machine; each process resolves it by itself. */
  readonly key: string;
  /** Of the state machine. */
  readonly version: number;
}

/** What clients are told of a group. */
export interface NamedGroup extends WantedGroup {
  /** From `groupsMax` on; the numbers below are for the option `groups`. */
  readonly number: number;
}

export interface CatalogEntry extends NamedGroup {
  readonly firstEpoch: NextEpoch;
}

export class GroupCatalog {
  #entries = new Map<string, CatalogEntry>();
  #nextNumber = groupsMax;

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
   * @returns the group of this name; undefined when the catalog is full
   */
  create(wanted: WantedGroup, like: NextEpoch): CatalogEntry | undefined {
    const known = this.#entries.get(wanted.name);
    if (known !== undefined || this.#entries.size >= namedGroupsMax) return known;
    const number = this.#nextNumber;
    this.#nextNumber += 1;
    // The members take turns, so that they come to lead equally many groups.
    const designatedLeader = like.members[number % like.members.length];
    const entry = { ...wanted, number, firstEpoch: { ...like, number: 1, designatedLeader } };
    this.#entries.set(entry.name, entry);
    return entry;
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
    this.#entries = new Map(entries.map(([group, firstEpoch]) => [group.name, { ...group, firstEpoch }]));
  }
}

const wantedSchema = tuple(text(128), text(128), integer(1));
const namedSchema = tuple(integer(groupsMax), decodeWantedGroup);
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
  return [group.number, encodeWantedGroup(group)];
}

/** @throws CodedError ERR_FRAME_INVALID */
export function decodeNamedGroup(wire: unknown, at: string): NamedGroup {
  const [number, wanted] = namedSchema(wire, at);
  return { ...wanted, number };
}
