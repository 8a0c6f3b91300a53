// @module-tag slow
/** Auctions close through a kill, a swap, an upgrade and a restore, in the three ways to run that use directories. */
import { test } from 'vitest';
import { oneInCi } from '../../../core/test/ci-sample.ts';
import { ways } from '../ways.ts';
import { closeAuctions } from './closing-auctions.ts';

test.each(oneInCi(Object.entries(ways), 1))(
  '%s, no accepted bid is lost, no late bid wins, and each auction creates one job',
  (_, deploy) => closeAuctions(deploy),
  300_000,
);
