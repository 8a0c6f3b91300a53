/** The first program of the guide to durable actors. The comments show what it prints. */
import { Cluster } from 'quorate';
import { DurableActors } from 'quorate/services';
import account, { Overpaid } from './account.ts';

await using cluster = await Cluster.start({
  nodes: 3,
  stateMachines: { account: new URL('./account.js', import.meta.url) },
  storage: { directory: process.argv[2] ?? './fees-data' },
});
await using accounts = await DurableActors.open(cluster, 'account', account);

const ada = accounts.at('ada');
console.log(await ada.charge(300)); // 300
console.log(await accounts.get('ada')); // { owed: 300 }
console.log(await accounts.get('alan')); // undefined

await ada.pay(5_000).catch((error) => {
  console.log(error.code, Overpaid.from(error)?.details); // ERR_COMMAND_FAILED { excess: 4700 }
});
console.log(await accounts.get('ada')); // { owed: 300 }

const once = { idempotencyKey: 'payment-17' };
console.log(await accounts.at('ada', once).pay(100)); // 200
console.log(await accounts.at('ada', once).pay(100)); // 200
