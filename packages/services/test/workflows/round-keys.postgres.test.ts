/** On a store each instance runs the handlers of its own calls, so two releases take turns with the keys of one run. */
import { expect, test } from 'vitest';
import { buildRelease, previous, withoutHistory } from '../../../cli/test/network/previous-release.ts';
import { onRows, Site } from '../rows/site.ts';
import { Apps } from './direct/apps.ts';

test('the key of a round counts once, whichever release gets its repetition', { timeout: 900_000 }, async ({
  skip,
}) => {
  const release = await buildRelease(previous);
  if (release === undefined) return skip(withoutHistory);
  await using site = new Site();
  const server = await site.server();
  const apps = site.own(new Apps());
  const options = { storage: { postgres: onRows(server, { prefix: server.newPrefix().prefix }) } };
  const earlier = await apps.start(options, release);
  const current = await apps.start(options);
  await earlier.ask('call', 'start', 'a', 'saga');

  expect(await earlier.ask('append', 'a', 'first', 5)).toBe(0);
  expect(await current.call('append', 'a', 'first', 6)).toMatchObject({ ok: false, code: 'ERR_CONFLICT' });
  expect(await current.ask('append', 'a', 'first', 5)).toBe(0);
  expect(await current.ask('append', 'a', 'second', 5)).toBe(1);
  expect(await earlier.ask('append', 'a', 'second', 5)).toBe(1);

  // The keys end with their run, whichever release removes it.
  await earlier.ask('call', 'remove', 'a', { force: true });
  await current.ask('call', 'start', 'a', 'saga');
  expect(await current.ask('append', 'a', 'second', 5)).toBe(0);
});
