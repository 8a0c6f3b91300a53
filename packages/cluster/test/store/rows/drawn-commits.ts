/** Draws commits with every kind of effect. There are few names, so that they meet the rows of earlier commits. */
import { createHash } from 'node:crypto';
import type { Random } from '@quorate/core';
import type { RowGuess } from '../../../src/store/format/actor-rows.ts';
import { tableIdentity } from '../../../src/store/format/row-indexes.ts';
import { type Commit, type CommitModel, having, presentShape, type Tables } from './commit-model.ts';

/** The name `later` is unknown in the app's cluster until a message is sent to it. */
export function firstKinds(): Tables['kinds'] {
  const names = [
    ['other', 'cart'],
    ['other', 'later'],
    ['app', 'cart'],
    ['app', 'till'],
    ['other', ''],
    ['app', ''],
  ] as const;
  return names.map(([cluster, name], at) => ({
    cluster,
    name,
    kind: at + 1,
    is_opened: true,
    removed: null,
  }));
}

const ids = ['a', 'b\0', '\\\xfe'];
const names = ['n', 'o\xe9'];
/** In order. */
const entryKeys = ['\0', '"', '\\', '\x80', '\x80\0'];
/** The longest that the routine believes, and so one that does not depend on the server's clock. */
const longestDelayMs = 86_400_000;

export function drawCommit(model: CommitModel, random: Random, nowMs: number): Commit {
  const { kinds, states, lanes, messages } = model.tables;
  const pick = <Item>(items: readonly Item[]): Item => items[random.below(items.length)] as Item;
  const some = <Item>(items: readonly Item[], chance: number): Item[] =>
    items.filter(() => random.chance(chance));
  const maybe = <Item>(item: Item, chance = 0.5): Item | undefined =>
    random.chance(chance) ? item : undefined;
  const bytes = (): string =>
    String.fromCharCode(...Array.from({ length: random.below(4) }, () => random.below(256)));
  const time = (): number => nowMs + 1 + random.below(9_000);

  const { kind, name: from } = pick(kinds.filter(({ cluster, name }) => cluster === 'app' && name !== ''));
  const writer = pick(['one', 'two']);
  const guess = maybe(drawGuess(), 0.35);
  const claimed = some(['cart', 'till'], 0.5);
  const locked: string[] = [];
  const held = some(ids, 0.1);
  const batch: Commit['batch'] = {
    ...{ kind, nowMs, agreedMs: nowMs, turnMs: 1_000, held, guess },
    ...{ changes: [], keys: [], wakes: [], dropped: [], written: [], taken: [], sent: [], jobs: [] },
    passed: some(ids, 0.4).filter((id) => !held.includes(id)),
    defaults: some([0, 1], 0.3).flatMap((at) =>
      some(names, 0.5).map((field) => [at, field, maybe(bytes()) ?? null] as const),
    ),
  };

  /** A writer that has been retired since does no harm. */
  function drawGuess(): RowGuess {
    const right = model.rightGuess(kind, writer);
    const others = some(Object.entries(right.otherCommits), 0.9);
    const seen = others.map(([other, number]) => [other, number - (maybe(1, 0.1) ?? 0)]);
    return {
      defaultsVersion: maybe('999', 0.1) ?? right.defaultsVersion,
      otherCommits: { ...Object.fromEntries(seen), ...maybe({ retired: 1 }) },
    };
  }

  function drawChange(id: string): void {
    const row = states.find(having({ kind, id }));
    // A stale base may be 0, or the version of any other row.
    const base = random.chance(0.15)
      ? pick([0, 1, ...states.map(({ version }) => version)])
      : (row?.version ?? 0);
    if (row !== undefined && random.chance(0.05)) locked.push(id);
    if (guess !== undefined && base !== 0 && random.chance(0.4)) {
      const same = { tag: 0, migrations: 0, timers: undefined, state: undefined, isRemoved: false };
      batch.changes.push({ id, base, ...same, isCheck: true });
      return;
    }
    const isRemoved = random.chance(0.15);
    const changesCollections = maybe(true, 0.6);
    const [timers, state] = [maybe(bytes()), maybe(bytes())];
    const [tag, migrations] = [random.below(2 ** 30), random.chance(0.2) ? 1 : 0];
    const link = maybe(random.below(2), 0.4);
    // A transaction that has only read an actor checks it by a linked change without any effect.
    if (link !== undefined && row !== undefined && random.chance(0.3)) {
      batch.changes.push({
        id,
        base,
        link,
        tag: row.tag,
        migrations: row.migrations,
        isRemoved: false,
        timers: undefined,
        state: undefined,
      });
      return;
    }
    const shape = pick([presentShape, presentShape, 'oldShape', '\0'.repeat(8)]);
    const indexed = maybe([`${tableIdentity}\0${shape}{"key":${random.below(2)}}`], 0.8);
    batch.changes.push({
      id,
      base,
      tag,
      migrations,
      timers,
      state,
      isRemoved,
      changesCollections,
      link,
      indexed,
    });

    for (const key of some(entryKeys, 0.05))
      batch.keys.push({ id, key, expires: pick([time(), -500]), answer: bytes() });
    if (random.chance(0.5)) batch.wakes.push({ id, due: maybe(time()) ?? null });
    if (isRemoved || (changesCollections && random.chance(0.1))) batch.dropped.push({ id });
    if (changesCollections && !isRemoved) for (const name of some(names, 0.7)) drawEntries(id, name);
    while (random.chance(0.25))
      batch.jobs.push({ id, body: bytes(), reply: maybe(bytes()) ?? null, trace: maybe('job') });
    while (random.chance(0.55)) drawMessage(id);
    drawTaken(id);
  }

  function drawEntries(id: string, name: string): void {
    if (random.chance(0.15)) batch.dropped.push({ id, name });
    const entries = some(entryKeys, 0.5).map((key) => [key, maybe(bytes()) ?? null] as const);
    if (entries.length > 0) batch.written.push({ id, name, entries });
  }

  function drawMessage(id: string): void {
    const [to, toId] = [pick([from, 'cart', 'cart', 'till', 'later']), pick([id, ...ids])];
    const lane = createHash('sha256').update([from, id, to, toId].join()).digest('hex').slice(0, 32);
    const sender = to === from ? id : undefined;
    batch.sent.push({
      id,
      to,
      toId,
      lane,
      sender,
      body: bytes(),
      trace: maybe('mail'),
      isClaimed: claimed.includes(to),
      ...(random.chance(0.5) && { mark: pick(['shed one', 'shed other']) }),
    });
  }

  /** A receiver runs the messages of a lane in order, until one fails. */
  function drawTaken(id: string): void {
    for (const lane of lanes.filter(having({ kind, id })))
      for (const { number } of model.messagesIn(lane)) {
        if (random.chance(0.4)) break;
        const failure = maybe({ error: bytes(), retry: time() }, 0.3);
        batch.taken.push({ id, number, ...failure });
        if (failure !== undefined) break;
      }
    // This message is gone, or belongs to another kind.
    const number = random.below(model.sequences.messages + 1);
    if (random.chance(0.1) && !messages.some(having({ kind, number }))) batch.taken.push({ id, number });
  }

  for (const id of some(random.chance(0.5) ? ids : ids.toReversed(), 0.75)) drawChange(id);
  return { batch, locked, writer, delayMs: pick([0, longestDelayMs]) };
}
