/**
 * `npm run soak`: the simulation and the fuzz tests, with seeds that are drawn for each run. CI runs fixed seeds only.
 * Arguments go to `quorate-bench sim`, as in `npm run soak -- --seeds 5000`.
 */
import { spawnSync } from 'node:child_process';
import { randomInt } from 'node:crypto';
import { root } from './workspace.js';

const seed = String(randomInt(2 ** 31));
console.log(
  `The simulation starts at --seed ${seed}, and the fuzz tests run with QUORATE_FUZZ_SEED=${seed}.`,
);

const env = { ...process.env, QUORATE_FUZZ_SEED: seed };
for (const words of [
  ['packages/bench/dist/cli.js', 'sim', '--seeds', '500', '--seed', seed, ...process.argv.slice(2)],
  ['node_modules/vitest/vitest.mjs', 'run', 'fuzz'],
]) {
  if (spawnSync(process.execPath, words, { cwd: root, env, stdio: 'inherit' }).status !== 0)
    process.exitCode = 1;
}
