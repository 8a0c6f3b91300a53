import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { DurableActors, defineTask, Jobs, serviceStateMachines } from 'quorate/services';
import { simulateCluster } from 'quorate/simulation';
import { expect, onTestFinished, test } from 'vitest';
import { temporaryDirectory } from '../run-example.ts';
import agent, { thinkUrl } from './agent.ts';
import type { Step } from './think.ts';

const stateMachines = { ...serviceStateMachines, agent };

test.each([1, 2, 3])(
  'the agent outlasts an outage of the model, and can be cancelled (seed %i)',
  async (seed) => {
    await simulateCluster({ seed, faults: false, stateMachines }, async (cluster) => {
      const asked: string[] = [];
      const think = defineTask(async ({ messages }: Step) => {
        asked.push(messages.join(' '));
        await cluster.sleep(30_000);
        if (asked.length === 2) throw new Error('The model is down.');
        return messages.length < 2 ? 'Hm.' : 'Done.';
      });
      const jobs = await Jobs.open(cluster, { threads: false, modules: { [thinkUrl.href]: think } });
      const agents = await DurableActors.open(cluster, 'agent', agent, { jobs });

      const from = await agents.at('ada', { idempotencyKey: 'first' }).ask('Why?');
      await cluster.skip(3_600_000);
      expect(await agents.at('ada', { idempotencyKey: 'first' }).ask('Why?')).toBe(from);
      expect(await agents.get('ada')).toMatchObject({ isBusy: false });

      await agents.at('ada').ask('How?');
      await cluster.sleep(10_000);
      await agents.at('ada').cancel();
      await cluster.skip(3_600_000);
      expect(asked).toEqual(['Why?', 'Why? Hm.', 'Why? Hm.', 'How?']);
    });
  },
);

test('a repeated request gets the whole answer after kill -9', { tags: ['slow'] }, async () => {
  const directory = temporaryDirectory();
  async function start() {
    const program = join(import.meta.dirname, '../dist/agent/main.js');
    const child = spawn(process.execPath, [program, directory, '0'], {
      stdio: ['ignore', 'pipe', 'inherit'],
    });
    const ended = once(child, 'exit');
    const end = (signal: NodeJS.Signals) => child.kill(signal) && ended;
    onTestFinished(async () => void (await end('SIGKILL')));
    const [url = ''] = /http:[^?]+/.exec(String(await once(child.stdout, 'data'))) ?? [];
    const ask = (key: string, question = 'Why') =>
      fetch(`${url}?question=${question}`, { method: 'PUT', headers: { 'idempotency-key': key } });
    return { url, ask, end };
  }
  const first = await start();
  const broken = (await first.ask('1')).text().catch(() => 'broken');
  await first.end('SIGKILL');
  expect(await broken).toBe('broken');

  const { url, ask, end } = await start();
  expect((await ask('1', 'How')).status).toBe(422);
  expect(await (await ask('1')).text()).toMatch(/^\n1\. .*up\.\n2\. .*sources\.\n3\. .*Done\.\n$/s);
  const cancelled = await ask('2');
  expect(cancelled.headers.get('x-accel-buffering')).toBe('no');
  expect((await fetch(url, { method: 'DELETE' })).status).toBe(204);
  expect(await cancelled.text()).toMatch(/Cancelled\.\n$/);
  expect(await end('SIGTERM')).toEqual([0, null]);
});
