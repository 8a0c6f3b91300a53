/** A named group, numbered groups, and a service actor: `node examples/dist/guides/groups.js ./data`. */
import { Cluster } from 'quorate';
import type counter from '../counter/counter.ts';

{
  await using cluster = await Cluster.start({
    stateMachines: { counter: new URL('../counter/counter.js', import.meta.url) },
    storage: { directory: process.argv[2] ?? './data' },
  });
  const visits = await cluster.openGroup<typeof counter>('visits', { stateMachine: 'counter' });
  console.log('visits:', await visits.propose({ add: 1 }));
}

{
  await using cluster = await Cluster.start<typeof counter>({
    nodes: 3,
    groups: 16, // 1 to 4,096, each with its own leader; they share threads, log and links
    stateMachine: new URL('../counter/counter.js', import.meta.url),
    storage: 'memory',
  });

  const groups = Array.from({ length: 16 }, (_, number) => cluster.group(number));
  await Promise.all(groups.map((group) => group.propose({ add: group.number })));
  console.log('group 7:', await cluster.group(7).query('value'));

  await cluster.group(7).reconfigure({ algorithm: 'multi-paxos' });
  console.log('group 7 runs', cluster.group(7).status().algorithm);
  console.log('group 8 runs', cluster.group(8).status().algorithm);
}

{
  await using cluster = await Cluster.start({ nodes: 3, storage: 'memory' });
  const actors = await cluster.spawn<string, string>('notes', new URL('./notes.js', import.meta.url));
  for (const node of actors.nodes) console.log(await actors.at(node).ask('hello', { timeoutMs: 5_000 }));
}
