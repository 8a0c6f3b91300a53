// @module-tag slow
/** The contract of the public API in the three ways to run that use directories. */
import { describe } from 'vitest';
import { oneInCi } from '../../../core/test/ci-sample.ts';
import { ways } from '../ways.ts';
import { testContract } from './every-way.ts';

for (const [name, deploy] of oneInCi(Object.entries(ways)))
  describe(name, { timeout: 180_000 }, () => testContract(deploy));
