/** A program whose node hangs in the kernel when it stops, and that must still end. Argument: a pipe. */
import { writeFile } from 'node:fs/promises';
import { ActorSystem } from '@quorate/core';

const system = await ActorSystem.start({ nodes: ['a'], stopTimeoutMs: 1_000 });
const probe = await system.spawn('a/probe', new URL('./probe.mjs', import.meta.url));
const pipe = process.argv[2];
probe.ask({ do: 'hold', pipe }, { timeoutMs: 600_000 }).catch(() => undefined);
await writeFile(`${pipe}.gate`, '');
await system.stop();
console.log('stopped');
