/** A client whose calls a test can hold back or lose one by one, and keys in chosen shards. */
import type { GroupSource } from '@quorate/cluster';
import type { Kv } from '@quorate/services';
import { BatchReader } from '../src/format/command-batch.ts';
import { type Command, commandKind, type Query } from '../src/format/message.ts';

type OpenedGroup = Awaited<ReturnType<GroupSource['openGroup']>>;

/** Those of a batch one by one. */
export function callsIn(sent: Command | Query): (Command | Query)[] {
  if (sent[0] === 'getAll') return sent[1].map((key) => ['get', key]);
  if (sent[0] === commandKind.putAll)
    return sent[1].map((key, at) => [commandKind.put, key, sent[2][at] ?? null]);
  if (sent[0] !== commandKind.batch) return [sent];
  const commands: Command[] = [];
  for (const batch = new BatchReader(sent[1]); batch.hasMore; ) commands.push(batch.command());
  return commands;
}

/**
 * @param before each command and query is sent when what this returns has resolved, for it and for the others in its
 * batch. `at` is its place there
 * @param after its answer is passed on when what this returns has resolved
 */
export function intercepted(
  client: GroupSource,
  before: (call: Command | Query, shard: number, at: number) => unknown,
  after?: (call: Command | Query) => unknown,
): GroupSource {
  const groups = new Map<string, OpenedGroup>();
  const passed = (sent: unknown, shard: number): Promise<unknown> =>
    Promise.all(callsIn(sent as Command | Query).map((call, at) => before(call, shard, at)));
  function exchange<Answer>(sent: unknown, shard: number, send: () => Promise<Answer>): Promise<Answer> {
    const answered = passed(sent, shard).then(send);
    if (after === undefined) return answered;
    return answered.finally(() => Promise.all(callsIn(sent as Command | Query).map((call) => after(call))));
  }
  const wrap = (group: OpenedGroup, shard: number): OpenedGroup => ({
    propose: (command, options) => exchange(command, shard, () => group.propose(command, options)),
    query: (query, options) => exchange(query, shard, () => group.query(query, options)),
    session: (name) => group.session(name),
    status: () => group.status(),
    ...(group.followVersion && { followVersion: group.followVersion.bind(group) }),
    reconfigure: (order, options) => group.reconfigure(order, options),
  });
  return {
    clock: client.clock,
    stopped: client.stopped,
    isOnStore: client.isOnStore === true,
    leaseSlackMs: client.leaseSlackMs ?? 0,
    members: (options) => client.members(options),
    async openGroup(name, options) {
      const group = await client.openGroup(name, options);
      groups.set(name, groups.get(name) ?? wrap(group, Number(name.split('-').at(-1))));
      return groups.get(name) as never;
    },
  };
}

/** Holds back whoever passes, until it is released. */
export class Hold {
  #reach = (): void => undefined;
  release = (): void => undefined;
  readonly reached = new Promise<void>((resolve) => {
    this.#reach = resolve;
  });
  readonly #released = new Promise<void>((resolve) => {
    this.release = resolve;
  });

  pass(): Promise<void> {
    this.#reach();
    return this.#released;
  }
}

export function keyIn(kv: Pick<Kv, 'shardOf'>, shard: number, prefix = 'key'): string {
  for (let at = 0; ; at++) if (kv.shardOf(`${prefix}/${at}`) === shard) return `${prefix}/${at}`;
}
