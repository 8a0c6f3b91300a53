// @module-tag slow
/** What the command and the console show of scopes, rounds and errors, and how they get a run past a failing undo. */
import { join } from 'node:path';
import { Cluster } from '@quorate/cluster';
import { defineWorkflow, NonRetryableError, Workflows, workflowActorUrl } from '@quorate/services';
import { expect, test } from 'vitest';
import { Folder, patient } from '../command.ts';
import { RunningConsole } from '../console/running-console.ts';
import { commandIn, limits } from './checkouts.ts';

const chat = defineWorkflow({
  steps: {
    book: {
      retries: 0,
      run: (_, _what: string) => undefined,
      undo(_, what: string) {
        throw what === 'visa' ? new NonRetryableError('no refund') : new Error(`404 for ${what}`);
      },
    },
    answer(_, text: unknown) {
      const error = new NonRetryableError('declined', { cause: new Error('no funds') });
      if (text === 'bye') throw Object.assign(error, { status: 402 });
    },
  },
  async run({ scope, steps, waitFor, waitForRound }) {
    await scope(() => steps.book('visa').then(() => waitFor('never')), { timeoutMs: 100 }).catch(
      () => undefined,
    );
    await scope(() => steps.book('hotel').then(() => steps.book('car')), { timeoutMs: 86_400_000 });
    for (let round = 0; ; round++) await steps.answer(await waitForRound('message', round));
  },
});

test('both show a run with scopes and rounds, and skip its failing undos one by one', async () => {
  const folder = new Folder();
  await using cluster = await Cluster.start({
    nodes: 1,
    storage: { directory: join(folder.path, 'data'), shared: true },
    stateMachines: { chat: workflowActorUrl },
    startTimeoutMs: limits.timeoutMs,
  });
  cluster.on('warning', () => undefined);
  const chats = await Workflows.open(cluster, 'chat', chat, limits);
  const until = (expected: object) =>
    expect.poll(() => chats.get('ann', limits), patient).toMatchObject(expected);
  const shown = commandIn(folder, '--directory data');
  const site = await RunningConsole.start(folder, '--directory data --write');
  const page = async () => {
    const { tables } = await site.list('workflows', { definition: 'chat', id: 'ann' });
    const rows = tables.flatMap((table) => table.rows);
    return { text: rows.map(({ cells }) => cells.join('|')).join('\n'), buttons: rows[0]?.buttons ?? [] };
  };

  await chats.at('ann', limits).start();
  expect(JSON.parse(await shown('append chat ann message [5] --json'))).toMatchObject({ round: 0 });
  await until({ waitingFor: ['notice message #1'] });
  expect(await shown('get chat ann')).toMatch(
    /Waits for +notice message #1\nUndo error +no refund\n.*message #0 notified: \[5\]/s,
  );
  const waiting = await page();
  for (const line of [
    'Undo error|no refund',
    'timeout #1|completed',
    'timeout #2|dropped',
    'message #0|notified',
  ])
    expect(waiting.text).toContain(line);
  expect(waiting.buttons.map(({ label }) => label)).toEqual(['Cancel', 'Force']);
  expect(await site.perform({ name: 'skip-undo', target: 'chat', value: 'ann' })).toContain(
    'stuck at an undo',
  );
  expect(await shown('retry chat ann --force')).toContain('From now on');

  await shown('append chat ann message bye --text');
  await until({ problem: expect.stringContaining('404 for car') });
  expect(await shown('list chat')).toMatch(/^ann\tstuck\t.*404 for car/);
  expect(await shown('retry chat ann --force')).toMatch(/If\s+undo\s+of\s+step\s+book\s+#3\s+fails/);
  await until({ problem: expect.stringContaining('404 for hotel') });
  const skip = (await page()).buttons.find(({ label }) => label === 'Skip undo');
  expect(skip && (await site.perform(skip.action))).toMatch(/^200/);
  await until({ status: 'failed', undoErrors: { length: 3 } });

  expect(await shown('get chat ann')).toMatch(
    /Error +NonRetryableError: declined\nProperties +\{"status":402\}\nCause +no funds\nThrown +at .*timeout #1 completed/s,
  );
  expect((await page()).text).toMatch(/answer #2\|failed.*declined; \{"status":402\}; cause: no funds/);
  const { error, undoErrors } = JSON.parse(await shown('get chat ann --json'));
  expect(undoErrors).toEqual(['no refund', '404 for car', '404 for hotel'].map((message) => ({ message })));
  expect(error).toEqual({
    name: 'NonRetryableError',
    message: 'declined',
    properties: { status: 402 },
    causes: [{ message: 'no funds' }],
    stack: expect.arrayContaining([expect.stringContaining('scopes.threads.test.ts')]),
  });
  const late = await folder.call('workflows append chat ann message --directory data');
  expect([late.code, late.stderr]).toEqual([1, expect.stringContaining('ERR_CONFLICT')]);
});
