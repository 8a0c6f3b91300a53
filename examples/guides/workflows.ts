/** The first program of the guide to workflows. */
import { embed } from 'quorate/embed';
import checkout from './actors/checkout.ts';

const quorate = embed({ workflows: { checkout }, storage: { directory: './checkout-data' } });
const checkouts = (await quorate.open()).workflows.checkout;

await checkouts.at('order-17').start({ cents: 1_200 });
await checkouts.at('order-17').notify('shipped', 'parcel 5');
console.log(await checkouts.at('order-17').result()); // parcel 5
await quorate.close();
