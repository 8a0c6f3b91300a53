/** The health of the overview between two checks. */
import { expect, test } from 'vitest';
import { currentHealth } from '../../src/console/server/health.ts';

test.each([
  ['degraded', 'down unreachable down', 'unavailable'],
  ['ok', 'down down down', 'unavailable'],
  ['degraded', 'down down follower', 'unknown'],
  ['degraded', 'down silent silent', 'unknown'],
  ['ok', 'down leader follower', 'unknown'],
  ['degraded', 'down leader follower', 'degraded'],
  ['ok', 'follower leader follower', 'ok'],
])('after the check %s, the nodes %s are shown as %s', (status, roles, shown) => {
  const members = roles
    .split(' ')
    .map((role) => ({ role, leads: /leader|follower/.test(role) ? 0 : undefined }));
  const leader = roles.includes('leader') ? 'b' : undefined;
  expect(currentHealth({ status, problems: [], warnings: [] }, members, leader).status).toBe(shown);
});
