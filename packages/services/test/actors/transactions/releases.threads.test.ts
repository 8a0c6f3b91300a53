// @module-tag slow
/** Three real members move from the previous release to this one, under a load with transactions. */
import { randomBytes } from 'node:crypto';
import { cpSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';
import { seededRandom } from '@quorate/core';
import { expect, test } from 'vitest';
import { freeAddresses } from '../../../../../examples/machines/members.ts';
import { buildRelease, previous, withoutHistory } from '../../../../cli/test/network/previous-release.ts';
import { Children, patient } from '../../processes/child.ts';
import { ListLoad, type Performer } from '../../rows/audit/list-load.ts';
import { Child } from '../../rows/child.ts';

const own = new URL('../../rows/', import.meta.url);
const names = ['a', 'b', 'c'];

test('a transaction fails with ERR_UPGRADE_PENDING and stores nothing, until the last member has this release', {
  timeout: 900_000,
}, async ({ skip, onTestFinished }) => {
  const release = await buildRelease(previous);
  if (release === undefined) return skip(withoutHistory);
  const children = new Map<string, Child>();
  const { folder } = new Children(onTestFinished);
  onTestFinished(
    async () => void (await Promise.all([...children.values()].map((one) => one[Symbol.asyncDispose]()))),
  );
  for (const file of ['modules/instance.mjs', 'audit/lists.mjs'])
    cpSync(new URL(file, own), join(folder, file));
  symlinkSync(join(release, 'node_modules'), join(folder, 'node_modules'));

  const network = {
    nodes: await freeAddresses(names),
    secret: `quorate-secret-${randomBytes(32).toString('base64url')}`,
  };
  const performers = new Map<string, Performer>();
  const launch = async (here: string, isNew: boolean) => {
    performers.delete(here);
    await children.get(here)?.[Symbol.asyncDispose]();
    const root = isNew ? own : pathToFileURL(`${folder}/`);
    const options = { ...network, here, storage: { directory: join(folder, here) } };
    const child = new Child({}, new URL('audit/lists.mjs', root), { OPTIONS: JSON.stringify(options) }, root);
    children.set(here, child);
    await child.ready;
    performers.set(here, { hasTransactions: isNew, perform: (...given) => child.ask('perform', ...given) });
  };
  await Promise.all(names.map((name) => launch(name, false)));

  const [load, random] = [new ListLoad(sleep), seededRandom(1)];
  const anyPerformer = () => [...performers.values()][random.below(performers.size)] as Performer;
  const untilMore = async (what: string) => {
    const before = load.counts[what] ?? 0;
    await expect
      .poll(() => load.counts[what] ?? 0, { timeout: patient.timeoutMs })
      .toBeGreaterThan(before + 2);
  };
  let isOver = false;
  const callers = names.map(async () => {
    for (; !isOver; await sleep(50)) await load.performOne(random, anyPerformer);
  });
  try {
    for (const name of ['a', 'b']) {
      await launch(name, true);
      await untilMore('transaction ERR_UPGRADE_PENDING');
    }
    expect(load.counts).not.toHaveProperty(['transaction ok']);
    await launch('c', true);
    await untilMore('transaction ok');
  } finally {
    isOver = true;
    await Promise.all(callers);
  }
  expect(await load.violations(anyPerformer())).toEqual([]);
});
