/** The second program of the guide to durable actors. The comments show what it prints. */
import { embed } from 'quorate/embed';
import account from './actors/account.ts';
import book from './actors/book.ts';

const quorate = embed({ actors: { account, book }, storage: { directory: './library-data' } });
const { account: accounts, book: books } = (await quorate.open()).actors;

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

await quorate.close();
