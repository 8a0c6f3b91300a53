/** The tutorial's last program: it counts until it is killed, and resumes at the next start. */
import { setTimeout } from 'node:timers/promises';
import { quorate } from './quorate.js';

const { actors } = await quorate.open();

console.log(`End me with: kill -9 ${process.pid}`);
for (;;) {
  console.log(await actors.guest.at('Cy').visit());
  await setTimeout(1_000);
}
