/** PostgreSQL's own backups of one schema. */
import { join } from 'node:path';
import type { RealPostgres } from './site.ts';

export async function tablesOf(server: RealPostgres, schema: string): Promise<string[]> {
  return (await server.sql(`SELECT tablename FROM pg_tables WHERE schemaname = '${schema}'`)).split('\n');
}

/** @returns a function that runs `pg_restore` */
export async function dumpOf(server: RealPostgres, schema: string, name = schema) {
  const file = join(server.folder, `${name}.dump`);
  await server.tool(
    'pg_dump',
    '--format=custom',
    '--no-sync',
    `--schema=${schema}`,
    `--file=${file}`,
    'shop',
  );
  return (...flags: string[]) => server.tool('pg_restore', ...flags, '--dbname=shop', file);
}
