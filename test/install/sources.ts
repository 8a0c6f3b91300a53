/** What is installed, and with what: made once, in a temporary folder. */
import { once } from 'node:events';
import { existsSync, mkdirSync, mkdtempSync, renameSync, rmSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { root } from '../../build/workspace.js';
import { App } from './app.ts';

/** @returns the path of the tarball of the checkout, as it is built */
export async function pack(folder: string): Promise<string> {
  const { stdout } = await new App(folder).run('npm', 'pack', root, '--ignore-scripts', '--silent');
  return join(folder, stdout.trim());
}

/** @returns the path of a bare repository with the files of the checkout, committed or not */
export async function bareRepository(folder: string): Promise<string> {
  const repository = join(folder, 'quorate.git');
  const user = ['-c', 'user.name=test', '-c', 'user.email=test@example.com', '-c', 'commit.gpgsign=false'];
  const ofCheckout = [...user, `--git-dir=${repository}`, `--work-tree=${root}`];
  const checkout = new App(root);
  await checkout.run('git', 'init', '--bare', repository);
  await checkout.run('git', ...ofCheckout, 'add', '--all');
  await checkout.run('git', ...ofCheckout, 'commit', '--message=Quorate');
  return repository;
}

/** Serves a bare repository on loopback as static files, which git can clone. Yarn 4 accepts no `git+file:` URL. */
export async function serveRepository(repository: string): Promise<{ url: string; close(): Promise<void> }> {
  await new App(repository).run('git', 'update-server-info');
  const server = createServer((request, response) => {
    const { pathname } = new URL(request.url ?? '', 'http://127.0.0.1');
    readFile(join(repository, pathname.replace('/quorate.git', ''))).then(
      (bytes) => response.end(bytes),
      () => response.writeHead(404).end(),
    );
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const { port } = server.address() as AddressInfo;
  return { url: `http://127.0.0.1:${port}/quorate.git`, close: () => server[Symbol.asyncDispose]() };
}

/** Installs a package from the registry. @returns the folder of its commands */
export async function installTool(folder: string, specifier: string): Promise<string> {
  const tool = new App(join(folder, specifier.replaceAll(/\W/g, '-')));
  // These packages get their programs by a script.
  tool.write('package.json', { allowScripts: { node: true, pnpm: true, bun: true } });
  await tool.run('npm', 'install', specifier);
  return join(tool.folder, 'node_modules/.bin');
}

/** Gets only the program of a major version of Node, and keeps it until the next `npm ci`. @returns its path */
export async function installNode(version: number | string): Promise<string> {
  const cache = join(root, 'node_modules/.cache/quorate-nodes');
  const program = join(cache, `node-${version}`);
  if (existsSync(program)) return program;
  // The package `node` installs the same ones.
  const system = `${process.platform}-${process.arch}`;
  const name = system === 'darwin-arm64' ? `node-bin-${system}` : `node-${system}`;
  mkdirSync(cache, { recursive: true });
  const download = new App(mkdtempSync(`${program}-`));
  try {
    const { stdout } = await download.run('npm', 'pack', `${name}@${version}`, '--silent');
    await download.run('tar', '-xzf', stdout.trim(), 'package/bin/node');
    renameSync(join(download.folder, 'package/bin/node'), program);
  } finally {
    rmSync(download.folder, { recursive: true });
  }
  return program;
}
