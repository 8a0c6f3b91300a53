// @module-tag slow
// @module-tag rotating
import { spawnSync } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { root } from '../../build/workspace.js';

type Edit = readonly [file: string, before: string | RegExp, after: string];

/** Runs `npm run formats` in a copy of the sources that has these edits. */
function checkWith(edits: readonly Edit[], ...flags: string[]) {
  const copy = mkdtempSync(join(tmpdir(), 'quorate-formats-'));
  onTestFinished(() => rmSync(copy, { recursive: true }));
  const packages = ['core', 'storage', 'consensus', 'cluster', 'sql', 'services', 'web'];
  const sources = packages.flatMap((name) => [`packages/${name}/src`, `packages/${name}/package.json`]);
  for (const path of ['package.json', 'build', 'test/repository/released-formats.txt', ...sources])
    cpSync(join(root, path), join(copy, path), {
      recursive: true,
      filter: (from) => !from.endsWith('mutate'),
    });
  mkdirSync(join(copy, 'node_modules/@quorate'), { recursive: true });
  for (const path of ['node_modules/@microsoft', 'node_modules/@types'])
    symlinkSync(join(root, path), join(copy, path), 'junction');
  for (const name of packages)
    symlinkSync(join(copy, 'packages', name), join(copy, 'node_modules/@quorate', name), 'junction');

  for (const [file, before, after] of edits) {
    const text = readFileSync(join(copy, file), 'utf8');
    expect(text).toMatch(before);
    writeFileSync(join(copy, file), text.replace(before, after));
  }
  const { status, stderr } = spawnSync(process.execPath, ['build/formats.js', ...flags], {
    cwd: copy,
    encoding: 'utf8',
  });
  return {
    status,
    stderr,
    recorded: readFileSync(join(copy, 'test/repository/released-formats.txt'), 'utf8'),
  };
}

const services = 'packages/services/src';

test('each change of a released shape is rejected, and is not recorded', () => {
  const changes: Record<string, Edit> = {
    'services.command [53,': [
      `${services}/format/queue-messages.ts`,
      /interface QueueSettings \{/,
      '$& max?: 1;',
    ],
    'services.table smallBlocks:': [
      `${services}/state/files/small-blocks.ts`,
      /type SmallBlockRow =/,
      '$& [1] &',
    ],
    'services.table heldBack:': [`${services}/state/services-state.ts`, 'heldBack: (key', 'held: (key'],
    'services.version 8:': [`${services}/format/versions.ts`, 'nextSuspect: 7', 'nextSuspect: 8'],
    'actors.mail [': [`${services}/actors/message.ts`, /type MessageRow = readonly \[/, '$&hops: number,'],
    'actors.tally.actors {': [
      `${services}/actors/replicated/pages/tree-actors.ts`,
      /\bwithTimers\b/g,
      'timed',
    ],
    'cluster.identity {': [
      'packages/cluster/src/membership/cluster-directory.ts',
      'groups: number',
      'groups: string',
    ],
    'founding.record {': ['packages/cluster/src/node/network/founding-record.ts', 'version?:', 'version:'],
    'node.problems {': [
      'packages/consensus/src/format/node-message.ts',
      /(?<='report-problems';\s+)readonly timeoutMs: number;/,
      '',
    ],
    'store.gate {': ['packages/cluster/src/store/format/values.ts', "'held' | 'removed'", "$& | 'paused'"],
    'sql.ticket-command { isShared': [
      'packages/sql/src/transactions/tickets.ts',
      'type TicketCommand =',
      "$& { op: 'join'; ticket: string; rank: number }",
    ],
  };
  const { status, stderr, recorded } = checkWith(Object.values(changes), '--release');
  expect(status).toBe(1);
  for (const line of Object.keys(changes)) expect(stderr).toContain(`:\n${line}`);
  expect(stderr).toContain('has gained a second form');
  expect(stderr).toContain('CONTRIBUTING.md');
  expect(recorded).toBe(readFileSync(join(root, 'test/repository/released-formats.txt'), 'utf8'));
});

test('a renamed type and a new message pass, and a release records the message and keeps the comments', () => {
  const { status, stderr, recorded } = checkWith(
    [
      ['packages/consensus/src/format/node-message.ts', /\bShortage\b/g, 'MemoryShortage'],
      [
        `${services}/jobs/worker-actor.ts`,
        'type WorkerMessage =',
        "$& readonly ['pause', number] | 'pause' |",
      ],
      ['test/repository/released-formats.txt', /^store\.gate /m, '# A reason.\n$&'],
    ],
    '--release',
  );
  expect([status, stderr]).toEqual([0, '']);
  expect(recorded).toContain('\njobs.worker-message ["pause", number]\n');
  expect(recorded).toContain('\n# A reason.\nstore.gate ');
});

test('a row that names no declaration is reported', () => {
  const { status, stderr } = checkWith([
    ['packages/cluster/src/store/format/values.ts', /\bGate\b/g, 'Door'],
  ]);
  expect([status, stderr]).toEqual([1, expect.stringContaining('correct the row store.gate')]);
});
