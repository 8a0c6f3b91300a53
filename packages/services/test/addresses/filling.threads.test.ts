// @module-tag slow
/** When a member with an address counts as filled. */
import { Files, Kv, Locks } from '@quorate/services';
import { expect } from 'vitest';
import { type Member, patient, Site, spareAddress } from '../../../cluster/test/addresses/site.ts';
import { test } from '../../../cluster/test/platforms/both-platforms.ts';
import { untilPasses } from '../../../cluster/test/platforms/waiting.ts';

const long = { timeout: 600_000 };

function expectNotReady(member: Member, reason: RegExp): Promise<void> {
  const outcome = () => member.ready({ timeoutMs: 1_000 }).then(() => 'ready', String);
  return untilPasses(async () => expect(await outcome()).toMatch(reason), patient.timeoutMs);
}

test('a new node is ready only when it is a member and has its shards and blocks', long, async (context) => {
  const site = await Site.of(['a'], context);
  const a = await site.start('a');
  await using kv = await Kv.open(a, { ...patient, shards: 2, lostAfterMs: 3_600_000 });
  await using files = await Files.open(a, { ...patient, blockBytes: 8_192, replicas: 2 });
  await files.writeFile('/file', Buffer.concat([Buffer.alloc(8_192, 1), Buffer.alloc(8_192, 2)]), patient);
  const b = await site.start('b', { nodes: { ...site.nodes, b: await spareAddress() } });
  await expectNotReady(b, /node b is not a member/);

  // The steps of actors run first, so this one interrupts the change before anything is copied.
  const interruption = new AbortController();
  const actor = new URL('../../../cluster/test/machines/visits-actor.mjs', import.meta.url);
  await a.spawn('interrupting', actor, { ...patient, handOver: async () => interruption.abort() });
  // No block is copied while the lock of the repair is held.
  const locks = await Locks.open(
    {
      clock: a.clock,
      stopped: a.stopped,
      members: (options) => a.members(options),
      openGroup: (_, options) => a.openGroup('quorate-files', options),
    },
    { ...patient, ttlMs: 600_000 },
  );
  const repair = await locks.acquire('repair', patient);
  const order = { members: ['a', 'b'] };
  await expect(a.reconfigure(order, { ...patient, signal: interruption.signal })).rejects.toMatchObject({
    code: 'ERR_OUTCOME_UNKNOWN',
  });
  await expectNotReady(b, /node b has not received 2 of its shards/);
  await kv.rebalance(patient);
  await expectNotReady(b, /node b has not received 2 of its file blocks/);

  await repair.release(patient);
  await a.reconfigure(order, patient);
  expect((await files.check({ ...patient, repair: false })).lacking).toEqual([]);
  await b.ready(patient);
});

test(
  'an unused AvailableKv does not block the removal of a member that never came back',
  long,
  async (context) => {
    const site = await Site.of(['a', 'b', 'c'], context);
    const founders = await Promise.all(['a', 'b', 'c'].map((name) => site.start(name)));
    await Promise.all(founders.map((member) => member.ready(patient)));
    await Promise.all(founders.map((member) => member.stop()));
    const [a, b] = await Promise.all([site.start('a'), site.start('b')]);
    await Promise.all([a.ready(patient), b.ready(patient)]);
    await a.reconfigure({ members: ['a', 'b'] }, patient);
    expect(site.lines.join('\n')).toContain('if you use it, any keys on c are lost');
  },
);
