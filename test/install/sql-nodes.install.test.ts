/** SQL gives the same outcomes on every version of Node. Needs the npm registry, from which it installs those. */
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { expect, test } from 'vitest';
import { installNode } from './sources.ts';

const { QUORATE_SQL_THOUSANDS = 100 } = process.env;
const thousands = Number(QUORATE_SQL_THOUSANDS);
const twins = new URL('../../packages/sql/test/twins.ts', import.meta.url);
const script = `console.log(JSON.stringify(await (await import(${JSON.stringify(twins)})).runTwins(1, ${thousands})))`;
const flags = ['--conditions=quorate-source', '--import=tsx', '--input-type=module', '--eval', script];
const zones = { 20: 'UTC', 22: 'Asia/Tokyo', 24: 'America/Denver' };

test(`${thousands},000 generated statements have the same outcomes on Node 20, 22 and 24`, {
  timeout: 3_000_000,
}, async () => {
  const outcomes = await Promise.all(
    Object.entries(zones).map(async ([version, TZ]) => {
      const node = await installNode(version);
      return JSON.parse((await promisify(execFile)(node, flags, { env: { ...process.env, TZ } })).stdout);
    }),
  );
  expect(outcomes[0].succeeded).toBeGreaterThan(500 * thousands);
  expect(outcomes).toEqual(outcomes.map(() => outcomes[0]));
});
