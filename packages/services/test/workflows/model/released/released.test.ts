// @module-tag slow
/**
 * After each entry of a drawn history, a program asks for the same things as on each release that could run it. So stored
 * runs continue after an update and after a rollback.
 *
 * `RELEASE.json` has digests of what that release asks for. With `RELEASE` in the environment, which is the folder of a
 * built release, the test compares with that build instead and shows the first difference. `SEEDS=100-200` then selects
 * other batches. For a new release, or after a change of what is drawn, `RECORD=1` beside `RELEASE` writes its digests.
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
const current: Release = { newExecution, codeOf };
/** What is drawn for each release. */
const draws = {
  '0.7.0': { batches: range(30), hasScopes: false },
  '0.8.0': { batches: range(10), hasScopes: true },
  '0.9.0': { batches: range(10), hasScopes: true },
};
type Name = keyof typeof draws;
const nameOf = (from: string): Name =>
  JSON.parse(readFileSync(resolve(from, 'package.json'), 'utf8')).version;
const seedsIn = (batch: number): number[] => range(100).map((at) => 100 * batch + at);

async function load(from: string): Promise<Release> {
  const module = (name: string) =>
    import(
      /* @vite-ignore */ pathToFileURL(resolve(from, `packages/services/dist/workflows/${name}.js`)).href
    );
  return { ...(await module('run-reader')), ...(await module('workflow-code')) };
}

async function digestsOf(release: Release, name: Name): Promise<string[]> {
  const { batches, hasScopes } = draws[name];
  const digests: string[] = [];
  for (const batch of batches) {
    const hash = createHash('sha256');
    for (const seed of seedsIn(batch)) hash.update((await transcriptOf(release, seed, hasScopes)).join('\n'));
    digests.push(hash.digest('hex').slice(0, 12));
  }
  return digests;
}

if (folder === undefined || isRecording)
  test.for(folder === undefined ? (Object.keys(draws) as Name[]) : [nameOf(folder)])(
    'programs ask for what they did on %s',
    async (name) => {
      const fixture = new URL(`./${name}.json`, import.meta.url);
      if (folder !== undefined)
        writeFileSync(fixture, `${JSON.stringify(await digestsOf(await load(folder), name), null, 2)}\n`);
      expect(await digestsOf(current, name)).toEqual(JSON.parse(readFileSync(fixture, 'utf8')));
    },
  );
else
  test.each(hasSeeds ? seedsOf(0) : draws[nameOf(folder)].batches)(
    'both builds ask for the same things, batch %i',
    async (batch) => {
      const released = await load(folder);
      const { hasScopes } = draws[nameOf(folder)];
      for (const seed of seedsIn(batch)) {
        const [expected, actual] = [
          await transcriptOf(released, seed, hasScopes),
          await transcriptOf(current, seed, hasScopes),
        ];
        const at = [...expected, undefined].findIndex((line, position) => line !== actual[position]);
        const before = expected.slice(0, at).join('\n');
        expect(JSON.parse(actual[at] ?? 'null'), `seed ${seed}, after\n${before}\n`).toEqual(
          JSON.parse(expected[at] ?? 'null'),
        );
      }
    },
  );
