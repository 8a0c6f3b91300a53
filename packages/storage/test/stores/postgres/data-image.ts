/** The files of a new server, in memory. Writing them takes a tenth of the time of `initdb`. */
import { execFile } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import type { Server } from '../../../../bench/dist/commands/peers/member-processes.js';
import { createData, postgresServerIn } from '../../../../bench/dist/commands/peers/postgres-server.js';

async function pipe(
  { env, options }: Server,
  input: Buffer | string | undefined,
  program: string,
  ...args: string[]
) {
  const running = promisify(execFile)(program, args, {
    env,
    ...options,
    encoding: 'buffer',
    maxBuffer: 2 ** 28,
  });
  // A program may end before it has read everything, and its exit code tells whether it has failed.
  running.child.stdin?.on('error', () => undefined).end(input);
  return (await running).stdout;
}

/** @param statements run once, as the superuser */
export async function createImage(statements: readonly string[]): Promise<Buffer> {
  const folder = mkdtempSync(join(tmpdir(), 'quorate-postgres-'));
  try {
    const server = postgresServerIn(folder);
    await createData(server, join(folder, 'data'));
    const flags = ['--single', '-F', '-D', 'data', '-c', 'exit_on_error=on', 'template1'];
    await pipe(server, `${statements.join('\n')}\n`, 'postgres', ...flags);
    return await pipe(server, undefined, 'tar', '-cf', '-', 'data');
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

/** Creates `data` in the server's directory. */
export async function unpackImage(server: Server, image: Buffer): Promise<void> {
  await pipe(server, image, 'tar', '-xf', '-');
}
