/** The files of a new server, in memory. Writing them takes a tenth of the time of `initdb`. */
import { execFile } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { crc32 } from 'node:zlib';
import { root } from '../../../../../build/workspace.js';
import type { Server } from '../../../../bench/dist/commands/peers/member-processes.js';
import {
  createData,
  postgresPassword,
  postgresServerIn,
  runTool,
} from '../../../../bench/dist/commands/peers/postgres-server.js';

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

/** `initdb` takes longer than many tests, so its result is kept for the other test files, and for later runs. */
async function initialize(server: Server, folder: string): Promise<void> {
  const cache = join(root, 'node_modules/.cache/quorate-postgres');
  const version = await runTool(server, 'initdb', '--version');
  // The text of the function has the flags of `initdb`.
  const file = join(cache, `${crc32(`${version} ${createData}`)}.tar`);
  if (existsSync(file)) return unpackImage(server, readFileSync(file));
  await createData(server, join(folder, 'data'));
  mkdirSync(cache, { recursive: true });
  // Another test file must not read a part of it.
  writeFileSync(`${file}.${process.pid}`, await pack(server));
  renameSync(`${file}.${process.pid}`, file);
}

function pack(server: Server): Promise<Buffer> {
  return pipe(server, undefined, 'tar', '-cf', '-', 'data');
}

/** @param statements run once, as the superuser */
export async function createImage(statements: readonly string[]): Promise<Buffer> {
  const folder = mkdtempSync(join(tmpdir(), 'quorate-postgres-'));
  try {
    const server = postgresServerIn(folder);
    await initialize(server, folder);
    // Each process has a password of its own.
    const all = [`ALTER ROLE postgres PASSWORD '${postgresPassword}'`, ...statements];
    const flags = ['--single', '-F', '-D', 'data', '-c', 'exit_on_error=on', 'template1'];
    await pipe(server, `${all.join('\n')}\n`, 'postgres', ...flags);
    return await pack(server);
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

/** Creates `data` in the server's directory. */
export async function unpackImage(server: Server, image: Buffer): Promise<void> {
  await pipe(server, image, 'tar', '-xf', '-');
}
