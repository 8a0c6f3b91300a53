/** The app's own table, whose transactions make calls through the inbox. */
import assert from 'node:assert/strict';
import { Inbox } from '../../../web/dist/embed/inbox/inbox.js';

const task = new URL('./wait.mjs', import.meta.url);

/**
 * Opens the inbox as `embed` does, which would need the app in a built folder.
 * @param settings the option `inbox`, and the options of the `cluster`
 */
export async function openInvoices(pool, { cluster, jobs, payers }, settings, patient) {
  const app = { cluster, jobs, actors: { payers }, tasks: { task }, workflows: {} };
  const inbox = await Inbox.open(app, settings, cluster.stopped);

  async function transact(work, end) {
    const client = await pool.connect();
    try {
      await client.query('begin');
      const later = await inbox.afterCommit(client);
      const result = await work(later, client);
      await client.query(end);
      return { later, result };
    } finally {
      client.release();
    }
  }

  return {
    /** The payer books the invoice. A call for the negative id is rolled back before that, and must never count. */
    async write(id, payer) {
      const bill = (number) => async (later, client) => {
        await client.query('insert into invoices values ($1)', [number]);
        await later.actors.payers.at(payer).bill(number);
      };
      if (id % 4 === 0) await transact(bill(-id), 'rollback');
      await (await transact(bill(id), 'commit')).later.delivered(patient);
    },
    async runJob() {
      const enqueue = (later) => later.jobs.enqueue(task, 1, { keepMs: 60_000 });
      const { later, result: id } = await transact(enqueue, 'commit');
      await later.delivered(patient);
      assert.equal((await jobs.wait(id, patient)).waitMs, 1);
    },
    read: async () => (await pool.query('select id from invoices')).rows.map(({ id }) => id),
    close: () => inbox.close(),
  };
}
