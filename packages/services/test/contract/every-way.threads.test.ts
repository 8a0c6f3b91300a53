// @module-tag slow
/** The contract of the public API in the three ways to run that use directories. */
import { describe } from 'vitest';
import { ways } from '../ways.ts';
import { testContract } from './every-way.ts';

for (const [name, deploy] of Object.entries(ways))
  describe(name, { timeout: 180_000 }, () => testContract(deploy));
