// @module-tag slow
// @module-tag rotating
import { conformanceCases } from '@quorate/consensus/conformance';
import { describe, test } from 'vitest';
import { oneInCi } from '../../../core/test/ci-sample.ts';
import quePaxa from '../../src/quepaxa/quepaxa.ts';

describe.each(oneInCi([{}, { window: '2' }]))('QuePaxa conforms with %o', (variant) => {
  for (const { name, run } of conformanceCases(quePaxa, { seeds: 2, variant })) test(name, run);
});

// A delay below the network's jitter keeps proposers competing, so the cases that expect a calm leader do not apply.
describe('with a hedging delay of 10 ms', () => {
  for (const { name, run } of conformanceCases(quePaxa, { seeds: 2, variant: { window: '4', hedge: '10' } }))
    if (/none breaks|short schedules/.test(name)) test(name, run);
});
