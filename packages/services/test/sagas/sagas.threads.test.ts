// @module-tag slow
/** The saga example in the three ways to run that use directories. */
import { test } from 'vitest';
import { oneInCi } from '../../../core/test/ci-sample.ts';
import { ways } from '../ways.ts';
import { runSagas } from './run-sagas.ts';

test.each(oneInCi(Object.entries(ways), 2))(
  '%s, 60 sagas end correctly across kills and an edit, and so do those in a backup',
  (_, deploy) => runSagas(deploy),
  300_000,
);
