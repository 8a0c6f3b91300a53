import { expect, test } from 'vitest';
import {
  featureShares,
  type Plan,
  planOf,
  slowWorkWeights,
  weightsByWay,
} from '../../../src/commands/sim/lifecycle/plan.ts';

const plans = Array.from({ length: 1_000 }, (_, at) => planOf(at + 1));

function missingFrom(some: readonly Plan[], wanted: object): string[] {
  const found = new Set<unknown>(
    some.flatMap((plan) => [...plan.features, plan.slowWork, plan.lastingFault]),
  );
  return Object.keys(wanted).filter((name) => name !== 'none' && !found.has(name));
}

for (const [way, { drills, lastingFaults }] of Object.entries(weightsByWay)) {
  const ofWay = plans.filter((plan) => plan.way === way);

  test.each(Object.keys(drills))(
    `${way}: 1,000 plans combine %s with each feature and lasting fault`,
    (drill) => {
      const some = ofWay.filter((plan) => plan.drill === drill);
      expect(missingFrom(some, { ...featureShares, ...slowWorkWeights, ...lastingFaults })).toEqual([]);
    },
  );

  test(`${way}: 1,000 plans contain each pair of features`, () => {
    for (const feature of Object.keys(featureShares)) {
      const some = ofWay.filter(({ features }) => features.some((one) => one === feature));
      expect(missingFrom(some, featureShares), feature).toEqual([]);
    }
  });
}
