/**
 * The queries of a round. It opens four tickets, closes two of the round before, and removes those of the round before
 * that. Rounds do not overlap, so every answer is known, also about the tickets that another process has written.
 */
import assert from 'node:assert/strict';

const ranks = [0, 1, 2, 3];
const idsOf = ({ actors }) => actors.map(({ id }) => id);
/** The ids sort against the ranks, so an answer in their order is wrong. */
export const ticketsOf = (round) => (round < 1 ? [] : ranks.map((rank) => `${round}/${ranks.length - rank}`));

export async function passTickets(tickets, round, patient) {
  const [own, former] = [ticketsOf(round), ticketsOf(round - 1)];

  async function expectList(index, range, ids) {
    const found = [];
    let after;
    do {
      const page = await tickets.query(index, { ...range, limit: 3, countUpTo: 99, after }, patient);
      assert.equal(page.count, ids.length, `the count of ${index} in round ${round}`);
      found.push(...idsOf(page));
      after = page.next;
    } while (after !== undefined);
    assert.deepEqual(found, ids);
  }

  async function closeWhileWatching() {
    const range = { prefix: [round - 1, true] };
    let closed = 0;
    for await (const page of tickets.watchQuery('byRound', range, patient)) {
      // An interrupted attempt at this round may have closed some already.
      const lacking = former.length - page.actors.length;
      assert.ok(lacking >= closed, `a live query went back in round ${round}`);
      assert.deepEqual(idsOf(page), former.slice(lacking));
      if (lacking >= 2) break;
      await tickets.at(former[lacking], patient).close();
      closed = lacking + 1;
    }
  }

  await Promise.all([
    ...own.map((id, rank) => tickets.at(id, patient).open(round, rank)),
    ...ticketsOf(round - 2).map((id) => tickets.at(id, patient).remove()),
  ]);
  if (round > 1) await closeWhileWatching();
  await expectList('byRound', { prefix: [round - 1, true] }, former.slice(2));
  await expectList('byRound', {}, [...former, ...own]);
  await expectList('byTag', { prefix: ['all'], reverse: true }, [...former, ...own].sort().reverse());
}
