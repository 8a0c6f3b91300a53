/** Calls the actor of docs/start/tutorial.md. */
import { quorate } from './quorate.js';

const { actors } = await quorate.open();

console.log(await actors.guest.at('Ann').visit());
console.log(await actors.guest.at('Ann').visit());
console.log(await actors.guest.at('Bob').visit());

await quorate.close();
