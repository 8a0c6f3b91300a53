// @module-tag slow
/** Direct turns on one node, in real processes that are killed, frozen, drained and overloaded. */
import { randomBytes } from 'node:crypto';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { describe, test } from 'vitest';
import { freeAddresses } from '../../../../../examples/machines/members.ts';
import { buildRelease, previous, withoutHistory } from '../../../../cli/test/network/previous-release.ts';
import { oneInCi } from '../../../../core/test/ci-sample.ts';
import { type App, Apps } from './apps.ts';
import { expectLeasesOutlastBurst, expectNoRepetition } from './healthy-steps.ts';
import { continueSagas, expectTrails, holdSagas } from './held-sagas.ts';

const ttlMs = 3_000;
/** No test waits for so long, so a run continues only if it has been released. */
const endlessTtlMs = 3_600_000;

const alone = ({ folder }: Apps) => ({ nodes: 1, storage: { directory: join(folder, 'data') } });

/** @returns the options of its clients too */
async function startMember(apps: Apps) {
  const secret = `quorate-secret-${randomBytes(32).toString('base64url')}`;
  const client = { nodes: await freeAddresses(['a']), secret };
  return { client, member: await apps.start({ ...alone(apps), ...client, here: 'a' }) };
}

describe.concurrent('sagas before and after each commit', { timeout: 300_000 }, () => {
  test('repeat no recorded step and lose no undo when their process is killed', async () => {
    await using apps = new Apps();
    const app = await apps.start(alone(apps));
    await holdSagas(apps, app, ttlMs);
    await app.end('SIGKILL');
    await continueSagas(apps, await apps.start(alone(apps)));
    expectTrails(apps, 'runs again');
  });

  test('are released to the queue when their cluster stops', async () => {
    await using apps = new Apps();
    const app = await apps.start(alone(apps));
    await holdSagas(apps, app, endlessTtlMs);
    await app.ask('stop');
    await continueSagas(apps, await apps.start(alone(apps)));
    expectTrails(apps, 'may run again');
  });

  test.for(oneInCi(['killed', 'frozen']))(
    'continue in a worker of the previous release when theirs is %s',
    { timeout: 900_000 },
    async (fault, { skip }) => {
      const release = await buildRelease(previous);
      if (release === undefined) return skip(withoutHistory);
      await using apps = new Apps();
      const { client } = await startMember(apps);
      const [app, earlier] = await Promise.all([apps.start(client), apps.start(client, release)]);
      await holdSagas(apps, app, ttlMs);
      if (fault === 'killed') await app.end('SIGKILL');
      else app.signal('SIGSTOP');
      await continueSagas(apps, earlier);
      if (fault === 'frozen') {
        app.signal('SIGCONT');
        await app.ask('resume');
      }
      expectTrails(apps, 'runs again');
    },
  );
});

const troubles: Record<string, (member: App, worker: App) => Promise<unknown>> = {
  'a burst of starts in its process': (_, worker) => expectLeasesOutlastBurst(worker, worker, ttlMs),
  'a leader that is busy with the starts of another process': (member, worker) =>
    expectLeasesOutlastBurst(worker, member, ttlMs),
  async 'a node that is frozen for longer than its lease'(member) {
    member.signal('SIGSTOP');
    await sleep(1.2 * ttlMs);
    member.signal('SIGCONT');
    await sleep(ttlMs);
  },
};

test.for(oneInCi(Object.entries(troubles)))(
  'a healthy step is not repeated because of %s',
  async ([, trouble]) => {
    await using apps = new Apps();
    const { member, client } = await startMember(apps);
    const [worker, rival] = await Promise.all([apps.start(client), apps.start(client)]);
    await expectNoRepetition(apps, { worker, rival, ttlMs }, () => trouble(member, worker));
  },
);
