/** A server with 10 GB of actors, in a folder that is kept between runs. A quarter of them have a key and a wake. */
import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { freePorts } from '../../../../bench/dist/free-ports.js';
import { startMember } from '../../../../bench/dist/peers/member-processes.js';
import { createData, planPostgres, postgresServerIn } from '../../../../bench/dist/peers/postgres-server.js';
import { password } from '../../../../consensus/test/platform/stores/postgres/real-postgres.ts';
import { Child } from '../child.ts';
import { onRows, patient, type Site } from '../site.ts';

export const cartModule = new URL('./cart.mjs', import.meta.url);
export const [actorCount, noteBytes] = [8_600_000, 830];
export const farFutureMs = 4e12;
export const idOf = (number: number): string => `${number}`.padStart(36, '0');

const settings = [
  'shared_buffers=64MB',
  'wal_level=minimal',
  'max_wal_senders=0',
  'autovacuum=off',
  'max_wal_size=2GB',
];

export async function largeDatabase(site: Site, folder: string, { isSlow = false } = {}) {
  mkdirSync(folder, { recursive: true });
  const [program, data, library] = [
    postgresServerIn(folder),
    join(folder, 'data'),
    join(folder, 'slow-disk.so'),
  ];
  if (!existsSync(data)) {
    await createData(program, data);
    const input = `CREATE ROLE shop LOGIN PASSWORD '${password}' IN ROLE pg_checkpoint\nCREATE DATABASE shop OWNER shop\n`;
    execFileSync('postgres', ['--single', '-D', data, 'postgres'], {
      env: program.env,
      ...program.options,
      input,
    });
  }
  if (isSlow)
    execFileSync('cc', [
      '-shared',
      '-fPIC',
      '-o',
      library,
      fileURLToPath(new URL('./slow-disk.c', import.meta.url)),
    ]);
  const [port = 0] = await freePorts(1);
  const env = { ...program.env, ...(isSlow && { LD_PRELOAD: library }) };
  const member = startMember({ ...program, env, stopSignal: 'SIGINT' }, planPostgres(data, port, settings));
  site.own({ [Symbol.asyncDispose]: () => member.stop() });
  await member.ready;
  const session = await site.session({ port });
  if (!existsSync(join(folder, 'filled'))) {
    await using founder = new Child(onRows({ port }), cartModule);
    await founder.ready;
    await founder.ask('call', 'model', patient, 'note', noteBytes);
    await founder.ask('stop');
    await session.query(filling);
    writeFileSync(join(folder, 'filled'), '');
  }
  const {
    rows: [{ oid, kind, bytes }],
  } = await session.query(`SELECT oid, kind, pg_table_size('quorate.actor_states') AS bytes
    FROM pg_database, quorate.actor_kinds WHERE datname = 'shop' AND name = 'account'`);
  console.log(
    `${actorCount} actors in ${(bytes / 1e9).toFixed(1)} GB, without their indexes, keys and wakes`,
  );

  /** Takes the tables of this database, and nothing else, out of the system's cache. */
  async function evict(): Promise<void> {
    await session.query('CHECKPOINT');
    const base = join(data, 'base', `${oid}`);
    for (const file of readdirSync(base).filter((name) => Number(name) >= firstUserOid))
      execFileSync('dd', [`if=${join(base, file)}`, 'iflag=nocache', 'count=0', 'status=none']);
  }
  return { port, kind: kind as number, evict };
}

const firstUserOid = 16_384;
const ids = (step: number): string =>
  `lpad(generate_series(1, ${actorCount}, ${step})::text, 36, '0')::bytea`;

/** A table that was truncated in the same transaction is filled without WAL. */
const refill = (table: string, rows: string): string => `
  CREATE TEMP TABLE kept_${table} AS TABLE quorate.actor_${table};
  TRUNCATE quorate.actor_${table};
  INSERT INTO quorate.actor_${table} SELECT ${rows} FROM kept_states WHERE id = 'model';
  INSERT INTO quorate.actor_${table} TABLE kept_${table};`;

const filling =
  refill('states', `version, tag, revision, kind, migrations, ${ids(1)}, timers, state`) +
  refill('keys', `${farFutureMs}, kind, ${ids(4)}, 'earlier', ''`) +
  refill('wakes', `${farFutureMs}, kind, ${ids(4)}`);
