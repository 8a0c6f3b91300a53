/**
 * The keys in a backup. They are merged from all nodes in the app's thread, and only their values are saved: no message of
 * the old cluster reaches a restored one, so it needs no tombstones. `docs/internals/formats.md` describes the bytes.
 */
import type {
  ActorSource,
  MemorySaving,
  ServiceActors,
  ServiceMemory,
} from '@quorate/cluster/groups/service-actor';
import { CodedError, decodeValue, encodeValue, tuple } from '@quorate/core';
import { putOf } from './key-state.ts';
import { key, type Request, sibling } from './message.ts';
import { Nodes, patienceMs } from './nodes.ts';
import { local, transfer } from './transfer.ts';
import { VersionedKeys } from './versioned-keys.ts';

const format = 1;
const record = tuple(key, sibling);
const chunkBytes = 256 * 1024;
/** After this, a silent node is left out if another one has answered. */
const silentMs = 2_000;

export function memoryOf({ clock, stopped }: Pick<ActorSource, 'clock' | 'stopped'>): ServiceMemory {
  return {
    async *save(actors, saving) {
      const nodes = new Nodes(actors as ServiceActors<Request>, clock, saving.signal);
      yield* encodeValues(await gather(nodes, actors.nodes, saving));
    },
    async load(actors, saved) {
      const nodes = new Nodes(actors as ServiceActors<Request>, clock, stopped);
      await spread(await decodeValues(saved), nodes, actors.voters);
    },
  };
}

/** @throws CodedError ERR_ASK_TIMEOUT if no node answers; ERR_CONFLICT if one fails during its copy */
async function gather(nodes: Nodes, names: readonly string[], saving: MemorySaving): Promise<VersionedKeys> {
  const store = new VersionedKeys();
  const answering = await answeringOf(nodes, names);
  // One after the other, because the first node usually has everything. A node that restarts before its turn is noticed.
  for (const [node, status] of answering)
    if (!(await nodes.withStore(node, status, (source) => transfer(source, local(store)))))
      throw new CodedError(
        'ERR_CONFLICT',
        `${node} failed while the keys of AvailableKv were being copied`,
        {},
      );
  for (const node of names) if (!answering.has(node)) saving.onMissing(node);
  return store;
}

/** Anti-entropy fills the nodes that are left out. @throws CodedError ERR_ASK_TIMEOUT if no node takes all keys */
async function spread(store: VersionedKeys, nodes: Nodes, names: readonly string[]): Promise<void> {
  const copies = [...(await answeringOf(nodes, names))].map(([node, status]) =>
    nodes.withStore(node, status, (target) => transfer(local(store), target)),
  );
  if (!(await Promise.all(copies)).includes(true)) throw noAnswer(names);
}

async function answeringOf(nodes: Nodes, names: readonly string[]): ReturnType<Nodes['answering']> {
  for (const timeoutMs of [silentMs, patienceMs]) {
    const answering = await nodes.answering(names, timeoutMs);
    if (answering.size > 0) return answering;
  }
  throw noAnswer(names);
}

function noAnswer(nodes: readonly string[]): CodedError {
  return new CodedError(
    'ERR_ASK_TIMEOUT',
    `AvailableKv timed out waiting for a response from ${nodes.join(', ')}`,
    {
      nodes,
    },
  );
}

function* encodeValues(store: VersionedKeys): Generator<Uint8Array> {
  let pieces: Uint8Array[] = [Uint8Array.of(format)];
  let bytes = 0;
  for (const key of store.tree('keys').keys()) {
    for (const value of store.stateOf('keys', key)[1]) {
      const encoded = encodeValue([key, value]);
      const length = Buffer.alloc(4);
      length.writeUInt32BE(encoded.byteLength);
      pieces.push(length, encoded);
      bytes += encoded.byteLength;
      if (bytes < chunkBytes) continue;
      yield Buffer.concat(pieces);
      [pieces, bytes] = [[], 0];
    }
  }
  yield Buffer.concat(pieces);
}

/** @throws CodedError ERR_FOREIGN_DATA for a later format; ERR_FRAME_INVALID */
async function decodeValues(saved: AsyncIterable<Uint8Array>): Promise<VersionedKeys> {
  const store = new VersionedKeys();
  let rest: Buffer | undefined;
  for await (const chunk of saved) {
    if (rest === undefined && chunk[0] !== format) {
      const line = `the keys of AvailableKv were saved in format ${chunk[0]}, but this version reads only format ${format}`;
      throw new CodedError('ERR_FOREIGN_DATA', line, { found: chunk[0], expected: format });
    }
    rest = Buffer.concat(rest === undefined ? [chunk.subarray(1)] : [rest, chunk]);
    while (rest.length >= 4 && rest.length >= 4 + rest.readUInt32BE()) {
      const end: number = 4 + rest.readUInt32BE();
      const [key, value] = record(decodeValue(rest.subarray(4, end)), 'saved value');
      store.merge('keys', key, putOf([], value));
      rest = rest.subarray(end);
    }
  }
  if (rest?.length === 0) return store;
  throw new CodedError('ERR_FRAME_INVALID', 'the saved keys of AvailableKv are truncated', {});
}
