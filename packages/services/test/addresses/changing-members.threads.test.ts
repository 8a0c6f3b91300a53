// @module-tag slow
/** Members with addresses are exchanged while shards, files with one copy and `AvailableKv` are written. */
import { AvailableKv, Files, Kv } from '@quorate/services';
import { expect } from 'vitest';
import { patient, Site, spareAddress } from '../../../cluster/test/addresses/site.ts';
import { test } from '../../../cluster/test/platforms/both-platforms.ts';
import { platform } from '../../../cluster/test/platforms/test-platform.ts';
import { sleep, untilPasses } from '../../../cluster/test/platforms/waiting.ts';

const long = { timeout: 600_000 };

const contentOf = (count: number): Buffer => Buffer.alloc(20_000, `${count} `);

test('all members are exchanged under load, and can be stopped at once', long, async (context) => {
  const site = await Site.of(['a', 'b', 'c'], context);
  const founders = await Promise.all(['a', 'b', 'c'].map((name) => site.start(name)));
  // It knows only the founders, and has to find the new members when its shards move.
  const client = await site.connect();
  await using kv = await Kv.open(client, { ...patient, shards: 3, replicas: 3 });
  await using files = await Files.open(client, { ...patient, replicas: 1 });
  await using available = await AvailableKv.open(client, patient);
  let written = 0;
  let isWriting = true;
  const write = async (): Promise<void> => {
    const key = `/${written}`;
    await kv.put(key, written, patient);
    await files.writeFile(key, contentOf(written), patient);
    await available.put(key, written, patient);
    written += 1;
  };
  while (written < 5) await write();
  const nodes = { ...site.nodes, d: await spareAddress(), e: await spareAddress(), f: await spareAddress() };
  const members = ['d', 'e', 'f'];
  await Promise.all(members.map((name) => site.start(name, { nodes })));
  const writing = (async () => {
    for (; isWriting; await sleep(platform.isSimulated ? 50 : 250)) await write();
  })();

  const phases = new Set<string>();
  const onProgress = ({ phase }: { phase: string }): void => void phases.add(phase);
  await founders[0]?.reconfigure({ members }, { ...patient, onProgress });
  await Promise.all(founders.map((founder) => founder.stop()));
  isWriting = false;
  await writing;

  expect([...phases].slice(0, 2)).toEqual(['copy', 'catch-up']);
  for (let count = 0; count < written; count++) {
    expect(await kv.get(`/${count}`, patient)).toMatchObject({ value: count });
    expect(contentOf(count).equals(await files.readFile(`/${count}`, patient))).toBe(true);
    await untilPasses(
      async () => expect(await available.get(`/${count}`, patient)).toMatchObject({ values: [count] }),
      patient.timeoutMs,
    );
  }
  await untilPasses(
    async () =>
      expect(await client.health()).toMatchObject({
        status: 'degraded',
        problems: [expect.stringContaining('written with replicas: 1')],
      }),
    patient.timeoutMs,
  );
});

test('a dead member with the last copy of a file is removed only by force', long, async (context) => {
  const site = await Site.of(['a', 'b', 'c'], context);
  const [a, , c] = await Promise.all([site.start('a'), site.start('b'), site.start('c')]);
  await using files = await Files.open(a, { ...patient, replicas: 1, blockBytes: 1_024 });
  // With 60 different blocks, each member has some.
  const content = Buffer.concat(Array.from({ length: 60 }, (_, count) => Buffer.alloc(1_024, count)));
  await files.writeFile('/spread', content, patient);
  await c.stop();
  const members = ['a', 'b'];
  await expect(a.reconfigure({ members }, patient)).rejects.toMatchObject({
    code: 'ERR_DATA_LOST',
    details: { paths: ['/spread'] },
  });
  expect(a.status().members).toEqual(['a', 'b', 'c']);
  await a.reconfigure({ members }, { ...patient, force: true });
  expect(a.status().members).toEqual(members);
  await site.logged(/has not handed over the data of c, and the change is forced/);
});

test('a change that was overtaken does not direct blocks to its own members', {
  ...long,
  realInCi: true,
}, async (context) => {
  const site = await Site.of(['a', 'b'], context);
  const [a, b] = await Promise.all([site.start('a'), site.start('b')]);
  await using files = await Files.open(a, { ...patient, replicas: 1 });
  await files.writeFile('/kept', contentOf(0), patient);
  // The steps of actors run before that of the files.
  const actor = new URL('../../../cluster/test/machines/visits-actor.mjs', import.meta.url);
  await b.spawn('overtaking', actor, { ...patient, handOver: async () => undefined });
  await a.spawn('overtaking', actor, {
    ...patient,
    async handOver({ phase }) {
      if (phase === 'leave') await b.reconfigure({ members: ['a', 'b'] }, patient);
    },
  });
  const phases = new Set<string>();
  const change = a.reconfigure(
    { members: ['a'] },
    { ...patient, onProgress: ({ phase, name }) => void phases.add(`${phase} ${name}`) },
  );
  await expect(change).rejects.toThrow(/step failed: another change has made a, b the members/);
  expect(phases).toContain('copy quorate-files');
  expect(phases).not.toContain('leave quorate-files');
});
