import { Cluster } from '@quorate/cluster';
import '@quorate/sql';

const write = (_, line) => console.log(line);
process.stdin.on('end', () => process.exit()).resume();
await Cluster.start({
  ...JSON.parse(process.argv[2]),
  log: { debug() {}, info() {}, warn: write, error: write },
});
