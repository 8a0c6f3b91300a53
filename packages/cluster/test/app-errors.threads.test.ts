// @module-tag slow
/** Errors in the app's code or in its nodes are reported with their cause and what can be done. */
import { readdirSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { Cluster } from '@quorate/cluster';
import type { StateMachineDefinition } from '@quorate/consensus';
import { describe, expect, onTestFinished, test } from 'vitest';
import { oneInCi, thirdInCi } from '../../core/test/ci-sample.ts';
import { algorithms, eventually, machineUrl, startLedger, temporaryDirectory } from './running-cluster.ts';

const timeoutMs = 20_000;
type Anything = StateMachineDefinition<unknown, unknown, unknown, unknown>;

function flawed(flaw: string): URL {
  const url = machineUrl('flawed');
  url.search = flaw;
  return url;
}

async function start(options: Parameters<typeof Cluster.start>[0]): Promise<Cluster<Anything>> {
  const cluster = await Cluster.start<Anything>(options);
  onTestFinished(() => cluster.stop());
  return cluster;
}

describe('a state machine is refused at the start, by what is wrong', () => {
  test.each(
    thirdInCi<[string, RegExp]>([
      ['apply is async', /apply\(\) of the state machine is an async function/],
      ['query is async', /query\(\) of the state machine is an async function/],
      ['create throws', /create\(\) of the state machine threw: no configuration \(.*flawed\.mjs.*:8:39\)/],
      ['import never ends', /was not loaded in time: a top-level await/],
      ['create never ends', /since the import or create\(\) of the state machine does not end: a, b, c did/],
    ]),
  )('%s', async (flaw, message) => {
    // Modules that never load take almost the whole limit; the others only have to fail before it.
    const options = {
      nodes: flaw === 'create never ends' ? 3 : 1,
      startTimeoutMs: flaw.endsWith('never ends') ? 5_000 : 30_000,
    };
    await expect(start({ ...options, stateMachine: flawed(flaw), storage: 'memory' })).rejects.toMatchObject({
      code: 'ERR_MODULE_INVALID',
      message: expect.stringMatching(message),
    });
  });

  test('its algorithm does not begin', async () => {
    const algorithm = new URL('./protocols/cannot-begin.mjs', import.meta.url);
    await expect(startLedger({ algorithm, nodes: 1 })).rejects.toMatchObject({
      code: 'ERR_MODULE_INVALID',
      message: expect.stringMatching(
        /^start\(\) of file:.* threw: it does not begin .*cannot-begin\.mjs:5:\d+\)\. Repair the module/s,
      ),
    });
  });

  test('its syntax, or that of a module that it imports: with file and line', async () => {
    const directory = temporaryDirectory();
    writeFileSync(join(directory, 'prices.mjs'), 'export const one = 1;\nconst two = = 2;\n');
    writeFileSync(join(directory, 'machine.mjs'), "import './prices.mjs';\n");
    for (const name of ['prices.mjs', 'machine.mjs']) {
      const stateMachine = pathToFileURL(join(directory, name));
      await expect(start({ nodes: 1, stateMachine, storage: 'memory' })).rejects.toMatchObject({
        code: 'ERR_MODULE_INVALID',
        message: expect.stringMatching(/Unexpected token '=' \(file:.*\/prices\.mjs:2\)$/),
      });
    }
  });

  test('restore throws, with its line', async () => {
    const storage = { directory: temporaryDirectory() };
    const settings = { nodes: 1, storage, snapshotEveryBytes: 4_096 };
    const cluster = await start({ ...settings, stateMachine: flawed('') });
    const snapshots = join(storage.directory, 'a', 'snapshots');
    await eventually('a snapshot is there', async () => {
      await Promise.all(Array.from({ length: 500 }, () => cluster.propose(1, { timeoutMs })));
      // The log is counted from the first entry on when the second is written.
      return readdirSync(snapshots).filter((name) => name.endsWith('.qsnap')).length > 1;
    });
    await cluster.stop();
    await expect(start({ ...settings, stateMachine: flawed('restore throws') })).rejects.toMatchObject({
      code: 'ERR_MODULE_INVALID',
      message: expect.stringMatching(
        /^restore\(\) of the state machine threw: what is \d+\? \(.*flawed\.mjs.*:22:\d+\)$/,
      ),
    });
  });
});

test('an apply that gives a promise is refused at its first command, by all replicas and after a restart', async () => {
  const settings = {
    nodes: 2,
    stateMachine: flawed('apply gives a promise'),
    storage: { directory: temporaryDirectory() },
  };
  const first = await start(settings);
  await expect(first.propose(1, { timeoutMs })).rejects.toMatchObject({
    code: 'ERR_COMMAND_FAILED',
    message: expect.stringContaining('must return their result, not a promise'),
  });
  const refusal = { code: 'ERR_MODULE_INVALID', message: expect.stringContaining('returned a promise') };
  await expect(first.propose(1, { timeoutMs })).rejects.toMatchObject(refusal);
  await first.stop();

  const again = await start(settings);
  await expect(again.propose(1, { timeoutMs })).rejects.toMatchObject(refusal);
  for (const node of again.status().members) {
    await expect(again.query(null, { node, timeoutMs })).rejects.toMatchObject(refusal);
    expect(again.status().nodes[node]?.failure).toBeUndefined();
  }
  await again.stop();

  // With the fixed module it applies what is in the log: one command.
  const mended = await start({ ...settings, stateMachine: flawed('') });
  expect(await mended.query(null, { timeoutMs })).toBe(1);
});

test('what a timer of the state machine throws is told with its stack, and ends no node, nor when it is replayed', async () => {
  const settings = {
    nodes: 2,
    stateMachine: flawed('apply sets a timer that throws'),
    storage: { directory: temporaryDirectory() },
  };
  for (const life of [1, 2]) {
    const cluster = await start(settings);
    const told = new Set<string>();
    const ended: string[] = [];
    cluster.on('warning', ({ message }) => {
      if (/unhandled promise rejection; error: Error: thrown after 1\n.*flawed\.mjs/s.test(message))
        told.add(message.slice(0, 1));
    });
    cluster.on('node-down', ({ node }) => ended.push(node));
    expect(await cluster.propose(1, { timeoutMs })).toBe(life);
    await eventually('all nodes have told', () => told.size + ended.length >= 2);
    expect(ended).toEqual([]);
    await cluster.stop();
  }
});

describe.each(oneInCi(algorithms, 1))('what the state machine throws, under %s', (algorithm) => {
  test('comes with its code and details, and the log has its line', async () => {
    const cluster = await startLedger({ algorithm, nodes: 2 });
    const warnings: string[] = [];
    cluster.on('warning', ({ message }) => warnings.push(message));
    const noFunds = { code: 'NO_FUNDS', details: { balance: 3 } };
    const refusal = { code: 'ERR_COMMAND_FAILED', message: 'no funds', details: noFunds };
    for (let times = 0; times < 2; times++) {
      const refused = cluster.propose({ fail: 'no funds', ...noFunds }, { timeoutMs });
      await expect(refused).rejects.toMatchObject(refusal);
    }
    await expect(cluster.query({ fail: 'x' }, { timeoutMs })).rejects.toMatchObject({
      code: 'ERR_COMMAND_FAILED',
      details: {},
    });
    await eventually('both places are told', () => warnings.length >= 2);
    expect(warnings).toEqual([
      expect.stringMatching(/apply\(\) of the state machine threw.*Error: no funds\n.*ledger\.mjs:\d+:/s),
      expect.stringMatching(
        /query\(\) of the state machine threw.*Error: no such query.*\n.*ledger\.mjs:\d+:/s,
      ),
    ]);
  });
});

test('with nodes that are down or have failed a call says which, and of what', async () => {
  const directory = temporaryDirectory();
  const cluster = await startLedger({ storage: { directory } });
  await cluster.propose('before', { timeoutMs });
  await cluster.faults.kill('a');
  await cluster.faults.kill('b');
  await eventually('c has no lease', () => cluster.status().nodes['c']?.role !== 'leader');
  const ofTwo = ['a is down (killed)', 'b is down (killed)'];
  await expect(cluster.query('size', { timeoutMs: 500 })).rejects.toMatchObject({
    code: 'ERR_NO_QUORUM',
    message: `no leader answered in time; nothing was appended: ${ofTwo.join(', ')}`,
    details: { outages: ofTwo },
  });
  await cluster.faults.kill('c');
  await expect(cluster.query('size', { timeoutMs: 500 })).rejects.toMatchObject({
    details: { outages: [...ofTwo, 'c is down (killed)'] },
  });
  await expect(cluster.reconfigure({ algorithm: 'multi-paxos' }, { timeoutMs: 200 })).rejects.toThrow(
    'c is down (killed)',
  );
  // A node whose replicas cannot be opened has a running thread, but cannot serve.
  renameSync(join(directory, 'b'), join(directory, 'elsewhere'));
  await expect(cluster.faults.restart('b')).rejects.toMatchObject({ code: 'ERR_LOG_CORRUPT' });
  await expect(cluster.propose('later', { timeoutMs: 500 })).rejects.toMatchObject({
    details: {
      outages: [
        ofTwo[0],
        expect.stringMatching(/^b has failed \(ERR_LOG_CORRUPT: .*\)$/),
        'c is down (killed)',
      ],
    },
  });
});
