// @module-tag slow
// @module-tag nightly
/** `actors` from the command line, with the real libraries. */
import { expect, test } from 'vitest';
import type { ActorsResult } from '../../src/commands/actors/result.ts';
import { cleanExit, startBench } from '../start-bench.ts';

test('each library is measured in each operation that it has, and the others say why not', async () => {
  const { exit, stdout, result } = await startBench<ActorsResult>('actors --rounds 1 --duration 10ms', {}, [])
    .ended;
  expect(exit).toEqual(cleanExit);
  const rows = result?.rows ?? [];
  const unsupported = rows.flatMap((row) => ('unsupported' in row ? `${row.system} ${row.operation}` : []));
  expect(unsupported).toEqual(['comlink tell', 'piscina tell', 'piscina spawn']);
  expect(rows.filter((row) => 'rounds' in row && row.throughputPerSecond > 0)).toHaveLength(31);
  const busy = rows.flatMap((row) => (row.operation === 'pool-1ms' && 'rounds' in row ? row : []));
  // Two threads cannot finish more than 2,000 tasks of 1 ms in a second.
  const throughputPerSecond = expect.toSatisfy((rate: number) => rate <= 2_000);
  expect(busy).toMatchObject(['Quorate', 'piscina'].map((system) => ({ system, throughputPerSecond })));
  expect(stdout).toContain('pool-empty: empty tasks on 2 threads, 32 outstanding');
  for (const name of ['gzip', 'json', 'sha256', 'image', 'first']) expect(stdout).toContain(`pool-${name}: `);
  for (const phase of [result?.sizes.cold, result?.sizes.warm])
    expect(phase?.filter((row) => 'rounds' in row && row.throughputPerSecond > 0)).toHaveLength(14);
  expect(stdout).toMatch(/move-80MiB(\D+[\d,.]+){4}/);
  expect(stdout).toContain('comlink has no tell: it answers every call.');
});

test('durable actors are measured beside their baselines, and write nothing while idle', {
  timeout: 300_000,
}, async () => {
  const line = 'actors --durable --actors 2000 --clients 8 --rounds 1 --duration 10ms';
  const { exit, result } = await startBench(line, {}, []).ended;
  // On a slow machine, the turn that sends the whole fan-out is rightly reported as slow.
  const stderr = exit.stderr.replace(/^(.*"fanOut".* is slow: |\(Use `node --trace-warnings).*\n/gm, '');
  expect({ ...exit, stderr }).toEqual(cleanExit);
  const perSecond = expect.toSatisfy((value: number) => value > 0);
  const rows = (...names: string[]) =>
    [8, 1].flatMap((clients) => names.map((name) => ({ name, clients, perSecond })));
  expect(result).toMatchObject({
    overhead: rows('hand-written', '1,000 actors'),
    scale: rows('1,000 actors', '2,000 actors'),
    idleSyncs: 0,
    effects: expect.arrayContaining(
      ['calls, 64 in flight', 'ping-pong, two definitions', 'fan-out, two definitions'].map((name) =>
        expect.objectContaining({ name, perSecond, baselinePerSecond: perSecond }),
      ),
    ),
  });
});
