// @module-tag slow
/**
 * After each entry of a drawn history, a program without scopes asks for the same things as on 0.7.0. So stored runs
 * continue after an update and after a rollback.
 *
 * `0.7.0.json` has digests of what that release asks for. With `RELEASE` in the environment, which is the folder of a
 * built 0.7.0, the test compares with that build instead and shows the first difference. `SEEDS=100-200` then selects
 * other batches. After a change of what is drawn, `RECORD=1` beside `RELEASE` writes the digests again.
 */
import { createHash } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect, test } from 'vitest';
import { newExecution } from '../../../../src/workflows/run-reader.ts';
import { codeOf } from '../../../../src/workflows/workflow-code.ts';
import { range, seedsOf } from '../../../contract/steps.ts';
import { type Release, transcriptOf } from './transcript.ts';

const { RELEASE: folder, RECORD: isRecording, SEEDS: hasSeeds } = process.env;
const fixture = new URL('./0.7.0.json', import.meta.url);
const current: Release = { newExecution, codeOf };
const batches = range(30);
const seedsIn = (batch: number): number[] => range(100).map((at) => 100 * batch + at);

async function load(from: string): Promise<Release> {
  const module = (name: string) =>
    import(
      /* @vite-ignore */ pathToFileURL(resolve(from, `packages/services/dist/workflows/${name}.js`)).href
    );
  return { ...(await module('run-reader')), ...(await module('workflow-code')) };
}

async function digestsOf(release: Release): Promise<string[]> {
  const digests: string[] = [];
  for (const batch of batches) {
    const hash = createHash('sha256');
    for (const seed of seedsIn(batch)) hash.update((await transcriptOf(release, seed)).join('\n'));
    digests.push(hash.digest('hex').slice(0, 12));
  }
  return digests;
}

if (folder === undefined || isRecording)
  test('programs without scopes ask for what they did on 0.7.0', async () => {
    if (folder !== undefined)
      writeFileSync(fixture, `${JSON.stringify(await digestsOf(await load(folder)), null, 2)}\n`);
    expect(await digestsOf(current)).toEqual(JSON.parse(readFileSync(fixture, 'utf8')));
  });
else
  test.each(hasSeeds ? seedsOf(0) : batches)(
    'both builds ask for the same things, batch %i',
    async (batch) => {
      const released = await load(folder);
      for (const seed of seedsIn(batch)) {
        const [expected, actual] = [await transcriptOf(released, seed), await transcriptOf(current, seed)];
        const at = [...expected, undefined].findIndex((line, position) => line !== actual[position]);
        const before = expected.slice(0, at).join('\n');
        expect(JSON.parse(actual[at] ?? 'null'), `seed ${seed}, after\n${before}\n`).toEqual(
          JSON.parse(expected[at] ?? 'null'),
        );
      }
    },
  );
