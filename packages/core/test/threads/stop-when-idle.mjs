/** A program that never stops its system. It must stay alive for each of its calls, and then end. */
import { ActorSystem, calls, silentLog, streams } from '@quorate/core';

const log = { ...silentLog, info: (line) => line === 'stopped' && console.log(line) };
const system = await ActorSystem.start({ nodes: ['a', 'b'], stopWhenIdle: true, stopTimeoutMs: 5_000, log });
const pool = await system.pool('computer', new URL('./computer.mjs', import.meta.url), {
  nodes: ['a'],
  argument: 'stopped',
});
const options = { timeoutMs: 3_600_000 };
await system.restart('a');
console.log(await calls(pool, options).sleep(100));
for await (const item of streams(pool, options).count(2)) console.log(item);

// The member keeps this message, but the deadline of the aborted ask must not keep the process.
const probes = await system.pool('probe', new URL('./probe.mjs', import.meta.url), { nodes: ['b'] });
await probes
  .ask({ do: 'never' }, { ...options, signal: AbortSignal.timeout(100) })
  .catch(({ code }) => console.log(code));
