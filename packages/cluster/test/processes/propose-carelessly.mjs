/** A program whose state machine leaves rejected promises behind on its node. It prints the warnings and goes on. */
import { Cluster } from '@quorate/cluster';

const cluster = await Cluster.start({
  nodes: 1,
  storage: 'memory',
  stateMachine: new URL('../machines/careless.mjs', import.meta.url),
});
const told = new Set();
const allTold = new Promise((resolve) => {
  cluster.on('warning', ({ message }) => {
    const [, node, what] = /^(a): .*(left behind|at once|later) by first.*careless\.mjs/s.exec(message) ?? [];
    if (node !== undefined) told.add(`${node} ${what}`);
    if (told.size === 3) resolve();
  });
  cluster.on('node-down', ({ node, error }) => {
    console.log(`${node} is down: ${error}`);
    resolve();
  });
});
console.log(await cluster.propose('first'));
await allTold;
console.log(await cluster.propose('second'));
await cluster.stop();
