/** One partition, and what `Kv` and `AvailableKv` do in it: `node examples/dist/algorithms/cap.js`. */
import { Cluster } from 'quorate';
import { AvailableKv, Kv } from 'quorate/services';

await using cluster = await Cluster.start({ nodes: 3, storage: 'memory' });
await using kv = await Kv.open(cluster);
await using available = await AvailableKv.open(cluster);

/** A partition leaves the app's own links alone, so this puts the app on one side. */
async function moveAppTo(...side: string[]): Promise<void> {
  for (const node of ['a', 'b', 'c']) {
    const partitioned = !side.includes(node);
    await cluster.faults.link({ from: 'app', to: node, partitioned });
    await cluster.faults.link({ from: node, to: 'app', partitioned });
  }
}

async function show(what: string, call: Promise<unknown>): Promise<void> {
  const outcome = await call.then(
    (result) => JSON.stringify(result) ?? 'ok',
    (error) => error.code,
  );
  console.log(`  ${what.padEnd(32)}${outcome}`);
}

const soon = { timeoutMs: 1_000 };
const patient = { timeoutMs: 30_000 };
const kvGet = async (options: object) => (await kv.get('cart', options))?.value;
const kvPut = async (cart: string[], options: object) => void (await kv.put('cart', cart, options));
const availableGet = async (node?: string) => (await available.get('cart', { node })).values;

await kv.put('cart', [], patient);
await available.put('cart', []);
await available.sync();
const { version } = await available.get('cart');
await moveAppTo('a');
await kvGet({ consistency: 'session', ...patient }); // waits until a has the empty cart
await cluster.faults.partition([['a'], ['b', 'c']]);

console.log('with b and c, the majority');
await moveAppTo('b', 'c');
await show('Kv put pen', kvPut(['pen'], patient));
await show('Kv get', kvGet(patient));
await show('AvailableKv put pen', available.put('cart', ['pen'], { version }));
await show('AvailableKv get', availableGet());

console.log('with a, the minority');
await moveAppTo('a');
await show('Kv get', kvGet(soon));
await show('Kv get, session', kvGet({ consistency: 'session', ...soon }));
await show('Kv get, eventual', kvGet({ consistency: 'eventual', ...patient }));
await show('AvailableKv put book', available.put('cart', ['book'], { version }));
await show('AvailableKv get', availableGet());

console.log('healed');
await cluster.faults.heal();
await available.sync();
await show('Kv get', kvGet(patient));
for (const node of ['a', 'b', 'c']) await show(`AvailableKv get at ${node}`, availableGet(node));

const carts = await available.get<string[]>('cart');
const all = [...new Set(carts.values.flat())].sort();
await available.put('cart', all, { version: carts.version }); // replaces what was read

await show('AvailableKv get, after merging', availableGet());
