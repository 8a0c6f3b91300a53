/** The calls and queries that a seed draws. */
import type { Random } from '@quorate/core';
import { oneOf } from '@quorate/simulation/internal';
import { range } from '../../../contract/steps.ts';
import type { Tickets } from '../desk.ts';
import { type Release, type State, valuesOf } from './releases.ts';
import type { Question } from './scan.ts';

export const ids = [...range(10).map((at) => `t${at}`), 't', 'é'];

const drawValue = (random: Random, field: string): unknown => oneOf(random, valuesOf[field] ?? []);

/** Only code without migrations stores a note on which the first of them fails. */
export function drawFields(random: Random, { state, migrations }: Release, mayBreak: boolean): State {
  const breaks = mayBreak && migrations.length === 0 && random.chance(0.1);
  const fields: State = { note: breaks ? null : ` ${random.below(1_000_000)} ` };
  for (const field of Object.keys(valuesOf))
    if (field in state && random.chance(0.6))
      fields[field] =
        field === 'tags'
          ? range(random.below(4)).map(() => drawValue(random, field))
          : drawValue(random, field);
  return fields;
}

export function drawCall(random: Random, tickets: Tickets, fields: State): Promise<unknown> {
  const ticket = tickets.at(oneOf(random, ids), { timeoutMs: 1_000 });
  const set = () => ticket.set(fields);
  return oneOf(random, [
    set,
    set,
    set,
    () => ticket.set({ note: fields['note'] }),
    () => ticket.remove(),
    () => ticket.unset(oneOf(random, ['rank', 'tags', 'priority'])),
    () => ticket.expireIn(random.below(100)),
    () => ticket.tell('tickets', oneOf(random, ids), fields),
  ])();
}

export function drawQuestion(random: Random, release: Release, index: string): Question {
  const fields = release.indexes[index] ?? [];
  const length = Math.max(fields.indexOf('tags') + 1, oneOf(random, [0, 1, 1, 1, fields.length]));
  const isBounded = (): boolean => fields[length] === 'rank' && random.chance(0.3);
  const range = {
    prefix: fields.slice(0, length).map((field) => drawValue(random, field)),
    ...(isBounded() && { from: random.below(3) }),
    ...(isBounded() && { to: 1 + random.below(4) }),
    reverse: random.chance(0.4),
    limit: oneOf(random, [0, 1, 2, 3, 100]),
    ...(random.chance(0.5) && { countUpTo: oneOf(random, [2, 100]) }),
  };
  return { release, index, range };
}
