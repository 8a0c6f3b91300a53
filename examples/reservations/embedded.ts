/** The box office as a part of an app that uses `embed`. The comments show what it prints. */
import { embed } from 'quorate/embed';
import sales from './actors/sales.ts';

const quorate = embed({ stateMachines: { sales }, storage: { directory: './data' } });

const { cluster } = await quorate.open();
const concert = await cluster.openGroup<typeof sales>('concert', { stateMachine: 'sales' });
console.log(await concert.propose({ type: 'sell', seats: ['1A'], buyer: 'ada' })); // 1
console.log(await concert.query({ type: 'sold' })); // 1
await quorate.close();
