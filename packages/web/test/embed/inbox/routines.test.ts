/** An inbox keeps its routines until a release with a higher revision replaces them. */
import { createHash } from 'node:crypto';
import { expect, test } from 'vitest';
import { inboxPart } from '../../../src/embed/inbox/inbox-schema.ts';

/** After a change, update the digest. If a release has that revision, raise it too: see `postgres/installation.ts`. */
test('a change of the routines of the inbox has a new revision', () => {
  const digest = createHash('sha256').update(inboxPart.routines).digest('hex').slice(0, 16);
  // This revision is not released.
  expect({ revision: inboxPart.revision, digest }).toEqual({ revision: 1, digest: '34569c4ac6da2408' });
});
