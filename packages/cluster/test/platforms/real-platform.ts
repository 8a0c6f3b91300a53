/** Real threads, temporary directories and ports on loopback. */
import { randomInt } from 'node:crypto';
import { once } from 'node:events';
import { existsSync, mkdtempSync, readdirSync, readFileSync } from 'node:fs';
import { cp, mkdir, readdir, rename, writeFile } from 'node:fs/promises';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { platformOf } from '@quorate/cluster/platform/platform';
import type { TestFiles, TestPlatform } from './test-platform.ts';

const system = platformOf(undefined);

const files: TestFiles = {
  newDirectory: () => mkdtempSync(join(tmpdir(), 'quorate-test-')),
  list: (folder) => readdir(folder),
  below: (folder) =>
    (existsSync(folder) ? readdirSync(folder, { recursive: true, withFileTypes: true }) : [])
      .filter((entry) => entry.isFile())
      .map(({ parentPath, name }) => join(parentPath, name))
      .sort(),
  read: (path) => readFileSync(path),
  async write(path, content) {
    await mkdir(dirname(path), { recursive: true });
    await writeFile(path, content);
  },
  rename,
  copyFolder: (from, to) => cp(from, to, { recursive: true, verbatimSymlinks: true }),
  copyStored: (from, to) => files.copyFolder(from, to),
  remove: system.removeTree,
};

const taken = new Set<number>();

/** The port is below the range from which the system assigns them. */
async function spareAddress(): Promise<string> {
  for (;;) {
    const port = randomInt(10_000, 20_000);
    if (taken.has(port)) continue;
    taken.add(port);
    const server = createServer().listen(port, '127.0.0.1');
    if (await once(server, 'listening').then(Boolean, () => false)) {
      await once(server.close(), 'close');
      return `127.0.0.1:${port}`;
    }
  }
}

export const realTestPlatform: TestPlatform = {
  isSimulated: false,
  system,
  files,
  on: (options) => options,
  spareAddress,
};
