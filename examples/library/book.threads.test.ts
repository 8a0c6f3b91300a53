// @module-tag slow
/** A simulation without `embed`, which opens the services itself. */
import { DurableActors, defineTask, Jobs, serviceStateMachines } from 'quorate/services';
import { simulateCluster } from 'quorate/simulation';
import { expect, test } from 'vitest';
import account from './actors/account.ts';
import book, { remindUrl } from './actors/book.ts';

const hourMs = 3_600_000;
const dayMs = 24 * hourMs;
const stateMachines = { ...serviceStateMachines, account, book };

test('an overdue book causes a mail and a fee every day, until it is back', async () => {
  await simulateCluster({ seed: 1, faults: false, stateMachines }, async (cluster) => {
    const mails: string[] = [];
    let isMailDown = true;
    const remind = defineTask(({ to }: { to: string }) => {
      if (isMailDown) throw new Error('The mail server is down.');
      mails.push(to);
      return 'sent';
    });
    const jobs = await Jobs.open(cluster, { threads: false, modules: { [remindUrl.href]: remind } });
    const accounts = await DurableActors.open(cluster, 'account', account);
    const books = await DurableActors.open(cluster, 'book', book, { jobs });

    await books.at('dune').lend('ada', 14 * dayMs);
    await cluster.skip(14 * dayMs - hourMs);
    expect(await accounts.get('ada')).toBeUndefined();

    // The book becomes overdue, and the first mail has to outlast an outage of an hour.
    await cluster.skip(2 * hourMs);
    expect(await accounts.get('ada')).toEqual({ owed: 50 });
    isMailDown = false;
    await cluster.skip(2 * dayMs);
    expect(mails).toEqual(['ada', 'ada', 'ada']);
    expect(await books.get('dune')).toMatchObject({ notice: 'sent' });

    await books.at('dune').giveBack();
    await cluster.skip(7 * dayMs);
    expect(await accounts.get('ada')).toEqual({ owed: 150 });
  });
});
