// @module-tag slow
/** The contract on a simulated etcd. `SEEDS=1-100` in the environment runs these seeds, and `SEEDS=7` that one. */
import { test } from 'vitest';
import { contract } from './contract.ts';
import { runOnEtcd } from './on-etcd.ts';
import * as shards from './shards.ts';
import { seedsOf } from './steps.ts';
import { noSplit } from './two-phase-commit.ts';

/** These need shards on different members, and every instance has every shard. */
const needPlacement = [...Object.values(shards), noSplit];

for (const [place, one] of contract.filter((other) => !needPlacement.includes(other)).entries())
  test.each(seedsOf(place))(`${one.name}, seed %i`, (seed) => runOnEtcd(one, seed));
