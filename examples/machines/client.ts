/** A script that has no member: `node client.js one.example:7400`, with the client secret in `QUORATE_SECRET`. */
import { Cluster } from 'quorate';
import { Kv } from 'quorate/services';

const { QUORATE_SECRET: secret } = process.env;
const cluster = await Cluster.connect({
  nodes: process.argv.slice(2), // ['one.example:7400', 'two.example:7400']
  secret,
});
const kv = await Kv.open(cluster);
console.log(await kv.get('started/a'));
await cluster.stop();
