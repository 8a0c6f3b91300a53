/** What a cluster reaches when all members run the working tree. The packages do not export these numbers. */
import { newestEffectsVersion } from '../../../consensus/dist/format/effects-version.js';
import { newestLevel } from '../../../consensus/dist/format/level.js';
import { callVersions, newestVersionIn } from '../../../services/dist/format/versions.js';

export const newest = {
  level: newestLevel,
  servicesVersion: newestVersionIn(callVersions),
  actorsVersion: newestEffectsVersion,
};
