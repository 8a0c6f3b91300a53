/** Fills tables with copies of the rows that a real instance has written, which is far quicker than a call for each. */
import type pg from 'pg';
import { Child } from '../child.ts';
import { patient } from '../site.ts';

export const cartModule = new URL('./cart.mjs', import.meta.url);
export const [noteBytes, farFutureMs] = [830, 4e12];
export const idOf = (number: number): string => `${number}`.padStart(36, '0');

/** Creates the prefix with two actors: `large` has a note, and `timed` has a key and a timer in the far future. */
export async function writeModels(storage: object): Promise<void> {
  await using founder = new Child(storage, cartModule);
  await founder.ready;
  await founder.ask('call', 'large', patient, 'note', noteBytes);
  await founder.ask('call', 'timed', { ...patient, idempotencyKey: 'earlier' }, 'add', farFutureMs);
  await founder.ask('stop');
}

interface Copies {
  readonly of: 'large' | 'timed';
  /** They get the ids from 1 to this. */
  readonly last: number;
  readonly step?: number;
  /** SQL for the columns that differ from the model. */
  readonly set?: Readonly<Record<string, string | number>>;
}

export async function copyRows(
  session: pg.Client,
  table: string,
  { of, last, step = 1, set }: Copies,
): Promise<void> {
  const model = `FROM quorate.actor_${table} WHERE id = '${of}'`;
  const { fields } = await session.query(`SELECT * ${model}`);
  const id = `lpad(generate_series(1, ${last}, ${step})::text, 36, '0')::bytea`;
  const values = fields.map(({ name }) => (name === 'id' ? id : (set?.[name] ?? name)));
  const { rowCount } = await session.query(`INSERT INTO quorate.actor_${table} SELECT ${values} ${model}`);
  if (rowCount !== Math.ceil(last / step))
    throw new Error(`${of} has not exactly one row among the ${table}`);
}
