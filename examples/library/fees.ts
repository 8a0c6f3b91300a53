/** The first program of the guide to durable actors. The comments show what it prints. */
import { embed } from 'quorate/embed';
import account, { Overpaid } from './actors/account.ts';

const quorate = embed({ actors: { account }, storage: { directory: './fees-data' } });
const { actors } = await quorate.open();
const accounts = actors.account;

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

await quorate.close();
