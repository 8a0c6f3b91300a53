/** Shrinks the JPEG and PNG images of a folder on all cores, shows its progress, and stops at Ctrl-C. */
import { mkdir, readdir, readFile, writeFile } from 'node:fs/promises';
import { availableParallelism } from 'node:os';
import { join, resolve } from 'node:path';
import { ActorSystem, calls, messageOf, printable, type RefOf, silentLog, transfer } from 'quorate/core';
import type resizer from './resizer.ts';

const [source = '', target = ''] = process.argv.slice(2);
if (target === '' || resolve(source) === resolve(target)) {
  console.error('Pass the folder of the images, and another folder for the results.');
  process.exit(2);
}
const names = (await readdir(source)).filter((name) => /\.(jpe?g|png)$/i.test(name));
await mkdir(target, { recursive: true });

const nodes = Array.from({ length: availableParallelism() }, (_, at) => `n${at}`);
// The program reports each failure itself, so it needs no warnings.
const system = await ActorSystem.start({ nodes, restart: { max: 5, withinMs: 60_000 }, log: silentLog });
const url = new URL('./resizer.js', import.meta.url);
const pool: RefOf<typeof resizer> = await system.pool('resizer', url, { interruptAfterMs: 100 });

const stopping = new AbortController();
process.once('SIGINT', () => stopping.abort());
const { signal } = stopping;
const { resize } = calls(pool, { signal, timeoutMs: 120_000 });

const counts = { resized: 0, failed: 0 };

const waiting = names.values();
async function work(): Promise<void> {
  for (const name of waiting) {
    try {
      const small = await resize(transfer(await readFile(join(source, name))));
      await writeFile(join(target, `${name}.jpg`), small);
      report(name, 'resized');
    } catch (error) {
      if (signal.aborted) return;
      report(`${name}: ${messageOf(error)}`, 'failed');
    }
  }
}
await Promise.all(Array.from({ length: 2 * nodes.length }, work));
await system.stop();

const left = names.length - counts.resized - counts.failed;
console.log(`${counts.resized} resized, ${counts.failed} failed, ${left} left`);
process.exitCode = signal.aborted ? 130 : Math.min(1, counts.failed);

function report(what: string, outcome: keyof typeof counts): void {
  counts[outcome]++;
  console.log(`[${counts.resized + counts.failed}/${names.length}] ${outcome} ${printable(what)}`);
}
