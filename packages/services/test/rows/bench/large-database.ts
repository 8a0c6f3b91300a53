/** A server with 10 GB of actors, in a folder that is kept between runs. A quarter of them have a key and a wake. */
import { execFileSync } from 'node:child_process';
import { randomInt } from 'node:crypto';
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { startMember } from '../../../../bench/dist/commands/peers/member-processes.js';
import {
  createData,
  planPostgres,
  postgresServerIn,
} from '../../../../bench/dist/commands/peers/postgres-server.js';
import { freePorts } from '../../../../bench/dist/platform/free-ports.js';
import { password } from '../../../../storage/test/stores/postgres/real-postgres.ts';
import { serverPidIn } from '../cpu-time.ts';
import { onRows, type Site } from '../site.ts';
import { copyRows, farFutureMs, idOf, writeModels } from './copies.ts';

export const actorsIn10Gb = 8_600_000;
/** The current build reinstalls it in each run. */
export const smallSchema = 'pristine';

const settings = [
  'shared_buffers=64MB',
  'wal_level=minimal',
  'max_wal_senders=0',
  'autovacuum=off',
  'max_wal_size=2GB',
];

/** @param options.count applies to the first use of the folder */
export async function largeDatabase(
  site: Site,
  folder: string,
  { isSlow = false, count = actorsIn10Gb } = {},
) {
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
  const filled = join(folder, 'filled');
  if (!existsSync(filled)) {
    await session.query('DROP SCHEMA IF EXISTS quorate CASCADE');
    await writeModels(onRows({ port }));
    const quarter = { of: 'timed', last: count, step: 4 } as const;
    await copyRows(session, 'states', { of: 'large', last: count });
    await copyRows(session, 'keys', { ...quarter, set: { expires: farFutureMs } });
    await copyRows(session, 'wakes', quarter);
    writeFileSync(filled, `${count}`);
  }
  const actorCount = Number(readFileSync(filled, 'utf8'));
  await session.query(`DROP SCHEMA IF EXISTS ${smallSchema} CASCADE`);
  await writeModels(onRows({ port }, { schema: smallSchema }));
  await session.query(renewal);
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
  return {
    port,
    pid: serverPidIn(data),
    kind: kind as number,
    evict,
    anyId: () => idOf(1 + randomInt(actorCount)),
  };
}

const firstUserOid = 16_384;

const layoutOf = (schema: string): string => `(
  SELECT concat_ws(' ', table_name, ordinal_position, column_name, udt_name) FROM information_schema.columns WHERE table_schema = '${schema}'
  UNION SELECT replace(indexdef, '${schema}.', '') FROM pg_indexes WHERE schemaname = '${schema}')`;
const routinesOf = (schema: string): string =>
  `SELECT oid FROM pg_proc WHERE pronamespace = '${schema}'::regnamespace AND proname LIKE 'actor%' ORDER BY oid`;

/** Gives the filled schema the routines of the current build, so that only a change of the tables needs a new fill. */
const renewal = `DO $do$ DECLARE one oid; difference text; BEGIN
  SELECT string_agg(line, '; ') INTO difference FROM (
    SELECT line FROM (${layoutOf('quorate')} UNION ALL ${layoutOf(smallSchema)}) l (line) GROUP BY line HAVING count(*) = 1) d;
  IF difference IS NOT NULL THEN RAISE 'the tables have changed, so remove the folder or alter them: %', difference; END IF;
  FOR one IN ${routinesOf('quorate')} LOOP EXECUTE 'DROP ROUTINE ' || one::regprocedure; END LOOP;
  FOR one IN ${routinesOf(smallSchema)} LOOP EXECUTE replace(pg_get_functiondef(one), '${smallSchema}', 'quorate'); END LOOP;
END $do$`;
