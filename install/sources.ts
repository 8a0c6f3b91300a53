/** What is installed, and with what: made once, in a temporary folder. */
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { root } from '../build/workspace.js';
import { App } from './app.ts';

/** @returns the path of the tarball of the checkout, as it is built */
export async function pack(folder: string): Promise<string> {
  const { stdout } = await new App(folder).run('npm', 'pack', root, '--ignore-scripts', '--silent');
  return join(folder, stdout.trim());
}

/** @returns the git URL of a bare repository with the files of the checkout, committed or not */
export async function bareRepository(folder: string): Promise<string> {
  const repository = join(folder, 'quorate.git');
  const user = ['-c', 'user.name=test', '-c', 'user.email=test@example.com', '-c', 'commit.gpgsign=false'];
  const ofCheckout = [...user, `--git-dir=${repository}`, `--work-tree=${root}`];
  const checkout = new App(root);
  await checkout.run('git', 'init', '--bare', repository);
  await checkout.run('git', ...ofCheckout, 'add', '--all');
  await checkout.run('git', ...ofCheckout, 'commit', '--message=Quorate');
  return `git+${pathToFileURL(repository)}`;
}

/** Installs a package from the registry. @returns the folder of its commands */
export async function installTool(folder: string, specifier: string): Promise<string> {
  const tool = new App(join(folder, specifier.replaceAll(/\W/g, '-')));
  // The package `node` gets its program by a script.
  tool.write('package.json', { allowScripts: { node: true } });
  await tool.run('npm', 'install', specifier);
  return join(tool.folder, 'node_modules/.bin');
}
