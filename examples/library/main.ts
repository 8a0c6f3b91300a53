/** The second program of the guide to durable actors. The comments show what it prints. */
import { Cluster } from 'quorate';
import { DurableActors, Jobs } from 'quorate/services';
import account from './account.ts';
import book from './book.ts';

await using cluster = await Cluster.start({
  nodes: 3,
  stateMachines: {
    account: new URL('./account.js', import.meta.url),
    book: new URL('./book.js', import.meta.url),
  },
  storage: { directory: process.argv[2] ?? './library-data' },
});
await using jobs = await Jobs.open(cluster, { threads: false });
await using accounts = await DurableActors.open(cluster, 'account', account);
await using books = await DurableActors.open(cluster, 'book', book, { jobs });

await books.at('dune').lend('ada', 1_000);
for await (const state of books.watch('dune')) {
  if (!state?.notice) continue;
  console.log(state.notice); // reminded ada of dune
  break;
}
await books.at('dune').giveBack();

for await (const state of accounts.watch('ada')) {
  if (state === undefined) continue;
  console.log(state); // { owed: 50 }
  break;
}

await books.at('dune').lend('alan', 86_400_000);
await books.at('dune').giveBack();
console.log(await books.at('dune').readersSince(1)); // [ 'ada', 'alan' ]

for await (const [loan, { reader }] of books.entries('dune', 'loans', { reverse: true, limit: 1 })) {
  console.log(loan, reader); // 2 alan
}

const dune = await books.read('dune', { loans: { reverse: true, limit: 20 } });
console.log(dune?.state.loan, dune?.collections.loans.entries.length); // 2 2
