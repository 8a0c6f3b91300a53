/** Lets one build run at a time, because several processes of Vitest may each start one. */
import { mkdirSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { root } from './workspace.js';

const folder = join(root, '.turbo/builders');

/**
 * Resolves when this process is the only builder, which it remains until it exits. Each builder announces itself before
 * it looks for others, so two can never both find none. Unlike a single lock file, this needs no takeover after a kill.
 */
export async function becomeOnlyBuilder() {
  const own = join(folder, `${process.pid}`);
  mkdirSync(folder, { recursive: true });
  process.on('exit', () => rmSync(own, { force: true }));
  for (let attempt = 0; ; attempt++) {
    writeFileSync(own, '');
    const other = readdirSync(folder).find((name) => name !== `${process.pid}` && isStillBuilding(name));
    if (other === undefined) return;
    rmSync(own);
    if (attempt === 20)
      process.stderr.write(
        `Waiting for process ${other}. If that is no build, delete ${join(folder, other)}.\n`,
      );
    await sleep(100 + 200 * Math.random());
  }
}

/**
 * Deletes the file of a process that has ended, before another process gets its id.
 * @param {string} name
 */
function isStillBuilding(name) {
  try {
    return process.kill(Number(name), 0);
  } catch {
    rmSync(join(folder, name), { force: true });
    return false;
  }
}
