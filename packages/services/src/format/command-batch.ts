/**
 * The fields of a `batch`: several commands as one flat list, each its kind and then its own fields. Arrays and objects cost
 * far more to check, encode and decode than the scalars in them, so only what few commands have stays nested.
 *
 * This is a stored format.
 */
import { optionInvalid } from '@quorate/core';
import {
  type Command,
  type Conditions,
  commandKind,
  type Decision,
  isRefusal,
  type LockWish,
  noConditions,
  type ReadRange,
  type ReadSet,
  type TransactionId,
  type Write,
} from './message.ts';
import { type StoredValue, sizeOf } from './value.ts';
import { callVersions, firstVersion } from './versions.ts';

const batchedKinds = [
  commandKind.put,
  commandKind.delete,
  commandKind.commit,
  commandKind.acquire,
  commandKind.release,
  commandKind.prepare,
  commandKind.decide,
  commandKind.finish,
  commandKind.forget,
  commandKind.putExpiring,
  commandKind.increment,
] as const;

export type BatchedCommand = Extract<Command, { readonly 0: (typeof batchedKinds)[number] }>;

const spaces = ['lock', 'barrier', 'names'] as const;
const modes = ['exclusive', 'shared', 'semaphore', 'barrier'] as const;
const none: readonly never[] = [];

export function canBeBatched(command: Command): command is BatchedCommand {
  return (batchedKinds as readonly number[]).includes(command[0]);
}

/** Whether only a `secondBatch` can hold the command. */
export function needsSecondBatch(command: BatchedCommand): boolean {
  if (callVersions[command[0]] > firstVersion) return true;
  if (command[0] !== commandKind.commit && command[0] !== commandKind.prepare) return false;
  return (command[0] === commandKind.commit ? command[2] : command[4]).some((write) => write.length > 3);
}

/** Appends a command to the fields. @returns about how many bytes its keys and values have */
export function writeCommand(command: BatchedCommand, fields: unknown[]): number {
  fields.push(command[0]);
  switch (command[0]) {
    case commandKind.put:
      fields.push(command[1], command[2]);
      return command[1].length + sizeOf(command[2]) + writeConditions(command[3], fields);
    case commandKind.putExpiring:
      fields.push(command[1], command[2], command[4]);
      return command[1].length + sizeOf(command[2]) + writeConditions(command[3], fields);
    case commandKind.increment:
      fields.push(command[1], command[2], command[3]);
      return command[1].length;
    case commandKind.delete:
      fields.push(command[1]);
      return command[1].length + writeConditions(command[2], fields);
    case commandKind.commit:
      return (
        writeReads(command[1], fields) + writeWrites(command[2], fields) + writeConditions(command[3], fields)
      );
    case commandKind.acquire: {
      const { space, name, mode, count, lockDelayMs, waits, value } = command[3];
      fields.push(command[1], command[2], spaces.indexOf(space), name, modes.indexOf(mode));
      fields.push(count, lockDelayMs, waits, value);
      return name.length + sizeOf(value);
    }
    case commandKind.release:
      fields.push(command[1], command[2]);
      return 0;
    case commandKind.prepare:
      fields.push(command[1][0], command[1][1], command[2].length);
      for (const shard of command[2]) fields.push(shard);
      return writeReads(command[3], fields) + writeWrites(command[4], fields);
    case commandKind.decide:
      fields.push(command[1][0], command[1][1], command[2]);
      return writeConditions(command[3], fields);
    case commandKind.finish:
      fields.push(command[1][0], command[1][1], command[2]);
      return 0;
    case commandKind.forget:
      fields.push(command[1][0], command[1][1]);
      return 0;
  }
}

/**
 * The same as a `putAll` or `putAllExpiring`, which is shorter and has one result for all. Undefined unless all are puts
 * without conditions, and with the same `ttlMs` or none.
 */
export function asPutAll(
  fields: readonly unknown[],
): Extract<Command, { readonly 0: (typeof commandKind)['putAll' | 'putAllExpiring'] }> | undefined {
  const expires = fields[0] === commandKind.putExpiring;
  const [kind, length] = expires ? [commandKind.putExpiring, 5] : [commandKind.put, 4];
  const keys: string[] = [];
  const values: StoredValue[] = [];
  for (let at = 0; at < fields.length; at += length) {
    if (fields[at] !== kind || fields[at + length - 1] !== null || fields[at + 3] !== fields[3])
      return undefined;
    keys.push(fields[at + 1] as string);
    values.push(fields[at + 2] as StoredValue);
  }
  return expires
    ? [commandKind.putAllExpiring, keys, values, fields[3] as number]
    : [commandKind.putAll, keys, values];
}

/**
 * What the result of a batch says of a command: that command's own result, as a scalar where the caller knows the rest. Of a
 * `prepare` it is the number of the transaction, and of a `decide` that asks to commit, whether it is committed.
 */
export function resultInBatch(command: BatchedCommand, result: unknown): unknown {
  if (typeof result !== 'object' || isRefusal(result)) return result ?? null;
  if (command[0] === commandKind.prepare) return (result as TransactionId)[1];
  return command[0] === commandKind.decide && command[2] ? (result as Decision)[0] : result;
}

function notBatched(kind: unknown): Error {
  return optionInvalid('command', kind, 'a command that a batch can hold');
}

function writeConditions(conditions: Conditions = noConditions, fields: unknown[]): number {
  const { ifRevision, lease, leases, lock } = conditions;
  fields.push((ifRevision ?? lease ?? leases ?? lock) === undefined ? null : conditions);
  return lock?.[0].length ?? 0;
}

function writeReads({ keys, ranges }: ReadSet, fields: unknown[]): number {
  let bytes = 0;
  fields.push(keys.length);
  for (const read of keys) {
    fields.push(read[0], read[1]);
    bytes += read[0].length;
  }
  fields.push(ranges.length === 0 ? null : ranges);
  for (const [prefix, after, through] of ranges) bytes += prefix.length + sizeOf(after) + sizeOf(through);
  return bytes;
}

/** Each write is its own length and its fields. */
function writeWrites(writes: readonly Write[], fields: unknown[]): number {
  let bytes = 0;
  fields.push(writes.length);
  for (const write of writes) {
    fields.push(write.length);
    for (const field of write) fields.push(field);
    bytes += write[0].length + sizeOf(write[1]);
  }
  return bytes;
}

/** All commands in the fields of either kind of batch. */
export function commandsIn(fields: readonly unknown[]): BatchedCommand[] {
  const commands: BatchedCommand[] = [];
  for (const batch = new BatchReader(fields, true); batch.hasMore; ) commands.push(batch.command());
  return commands;
}

/** Gives the commands one by one, so that each is garbage before the next is made. */
export class BatchReader {
  readonly #fields: readonly unknown[];
  readonly #isSecond: boolean;
  #at = 0;

  /** @param isSecond whether they are those of a `secondBatch` */
  constructor(fields: readonly unknown[], isSecond = false) {
    this.#fields = fields;
    this.#isSecond = isSecond;
  }

  get hasMore(): boolean {
    return this.#at < this.#fields.length;
  }

  command(): BatchedCommand {
    const kind = this.#field<BatchedCommand[0]>();
    if (!this.#isSecond && typeof kind === 'number' && callVersions[kind] > firstVersion)
      throw notBatched(kind);
    switch (kind) {
      case commandKind.putExpiring: {
        const key = this.#field<string>();
        const value = this.#field<StoredValue>();
        const ttlMs = this.#field<number>();
        return [kind, key, value, this.#conditions(), ttlMs];
      }
      case commandKind.increment:
        return [kind, this.#field<string>(), this.#field<number>(), this.#field<number | null>()];
      case commandKind.put:
        return [kind, this.#field<string>(), this.#field<StoredValue>(), this.#conditions()];
      case commandKind.delete:
        return [kind, this.#field<string>(), this.#conditions()];
      case commandKind.commit:
        return [kind, this.#reads(), this.#writes(), this.#conditions()];
      case commandKind.acquire:
        return [kind, this.#field<number>(), this.#field<number>(), this.#wish()];
      case commandKind.release:
        return [kind, this.#field<number>(), this.#field<number>()];
      case commandKind.prepare:
        return [kind, this.#id(), this.#shards(), this.#reads(), this.#writes()];
      case commandKind.decide:
        return [kind, this.#id(), this.#field<boolean>(), this.#conditions()];
      case commandKind.finish:
        return [kind, this.#id(), this.#field<boolean>()];
      case commandKind.forget:
        return [kind, this.#id()];
      default:
        throw notBatched(kind satisfies never);
    }
  }

  #field<Field>(): Field {
    return this.#fields[this.#at++] as Field;
  }

  #count(): number {
    const count = this.#field<number>();
    if (count <= this.#fields.length - this.#at) return count;
    throw optionInvalid('count', count, 'at most as many as the batch has fields left');
  }

  #conditions(): Conditions {
    return this.#field<Conditions | null>() ?? noConditions;
  }

  #id(): TransactionId {
    return [this.#field<number>(), this.#field<number>()];
  }

  #shards(): readonly number[] {
    const shards = new Array<number>(this.#count());
    for (let at = 0; at < shards.length; at++) shards[at] = this.#field<number>();
    return shards;
  }

  #reads(): ReadSet {
    const keys = new Array<ReadSet['keys'][number]>(this.#count());
    for (let at = 0; at < keys.length; at++) keys[at] = [this.#field<string>(), this.#field<number>()];
    return { keys, ranges: this.#field<readonly ReadRange[] | null>() ?? none };
  }

  #writes(): readonly Write[] {
    const writes = new Array<Write>(this.#count());
    for (let at = 0; at < writes.length; at++) writes[at] = this.#write();
    return writes;
  }

  #write(): Write {
    const length = this.#field<Write['length']>();
    const key = this.#field<string>();
    if (length === 1) return [key];
    const value = this.#field<StoredValue>();
    if (length === 4 && this.#isSecond) return [key, value, this.#field<number>(), this.#field<number>()];
    return length === 2 ? [key, value] : [key, value, this.#field<number>()];
  }

  #wish(): LockWish {
    return {
      space: spaces[this.#field<0 | 1 | 2>()],
      name: this.#field(),
      mode: modes[this.#field<0 | 1 | 2 | 3>()],
      count: this.#field(),
      lockDelayMs: this.#field(),
      waits: this.#field(),
      value: this.#field(),
    };
  }
}
