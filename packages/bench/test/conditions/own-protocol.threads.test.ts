// @module-tag slow
// @module-tag rotating
/** Every command that has `--algorithm` takes the path of a protocol's module, and reports the protocol's name. */
import { readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { startBench, temporaryDirectory } from '../start-bench.ts';

/** Raft under another name. */
function ownProtocol(name = 'mine'): string {
  const path = join(temporaryDirectory(), 'a-name-that-makes-the-url-longer-than-a-line-protocol.mjs');
  const source = `import { raft } from '${new URL('../../../cluster/dist/index.js', import.meta.url)}';
    export default { ...raft, name: ${JSON.stringify(name)} };`;
  writeFileSync(path, source);
  return path;
}

/** Without a PATH, `peers` finds no other system to measure. */
const bench = (line: string) => startBench<object>(line, { PATH: '' }, []).ended;
const brief = '--seed 5 --clients 1 --duration 500ms --warm-up 0s';

test.each([
  ['failover --seed 5 --kind transfer --trials 1 --outstanding 1 --algorithm ', '"algorithm":"mine"'],
  ['swap --seed 5 --swaps 2 --outstanding 1 --algorithm raft,', '"from":"mine","to":"raft"'],
  ['groups --groups 1 --idle 1s --algorithm ', '"algorithm":"mine"'],
  [`peers ${brief} --repeat 1 --workload kv --peer etcd --algorithm `, '"system":"Quorate mine"'],
  ['sim --seeds 1 --operations 10 --nodes 3 --strikes none --algorithm ', '"algorithm":"mine"'],
  ['sim --scenario 40-single-node --algorithm ', '"algorithm":"mine","passed":true'],
])('%s', async (line, reported) => {
  const { exit, stdout, result } = await bench(line + ownProtocol());
  expect(exit).toMatchObject({ status: 0, stderr: '' });
  expect(stdout).toContain('mine');
  expect(stdout).not.toContain('protocol.mjs');
  expect(JSON.stringify(result)).toContain(reported);
});

test('run names its rows and histories after the protocol, and compare finds them by the path', async () => {
  const [path, folder] = [ownProtocol(), temporaryDirectory()];
  const sweep = `--sweep algorithm=raft,${path} --history ${folder}/h.jsonl`;
  const { exit, result } = await bench(`run ${brief} --storage memory --nodes 1 ${sweep}`);
  expect(exit).toMatchObject({ status: 0, stderr: '' });
  expect(result).toMatchObject({
    runs: [{ algorithm: 'raft' }, { algorithm: 'mine', swept: { algorithm: 'mine' } }],
  });
  expect(readdirSync(folder).sort()).toEqual(['h-mine.jsonl', 'h-raft.jsonl']);

  const file = join(folder, 'both.json');
  writeFileSync(file, JSON.stringify(result));
  const compared = await bench(`compare ${file} ${file} --algorithm raft,${path}`);
  expect(compared.exit).toMatchObject({ status: 0, stderr: '' });
  expect(compared.stdout).toMatch(/raft.*mine/);
});

test('the command that repeats a failed seed has the module, and the name is escaped', {
  tags: 'nightly',
}, async () => {
  const path = ownProtocol('mi\u001b[2Jne');
  const { exit, stdout } = await bench(
    `sim --seeds 20 --threads 1 --no-shrink --plant reply-before-persist --algorithm ${path}`,
  );
  expect(exit.status).toBe(1);
  expect(stdout).toMatch(/^mi\\u001b\[2Jne: /);
  expect(stdout.replaceAll(/ \\\n */g, ' ')).toContain(
    `quorate-bench sim --algorithm file://${path} --seeds 1 `,
  );
});

test.each([
  ['a module that does not exist', () => './absent.js', /absent\.js cannot be loaded/],
  ['two protocols with one name', () => `raft,${ownProtocol('raft')}`, /both named raft/],
])('exits with 2 for %s', async (_, algorithm, message) => {
  const { exit } = await bench(`run --algorithm ${algorithm()}`);
  expect(exit).toMatchObject({ status: 2, stderr: expect.stringMatching(message) });
});
