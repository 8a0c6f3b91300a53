/** Counts the words of stored files on the nodes, after one has died: `node examples/dist/guides/files-word-count.js ./data`. */
import { Cluster } from 'quorate';
import { Files, Jobs } from 'quorate/services';

await using cluster = await Cluster.start({ nodes: 3, storage: { directory: process.argv[2] ?? './data' } });
await using files = await Files.open(cluster);
const lines = ['To be, or not to be, that is the question.', 'To sleep, perchance to dream.', 'Let be.'];
for (const [at, line] of lines.entries())
  await files.writeFile(`/texts/${at}.txt`, `${line}\n`.repeat(1_000));
await cluster.faults.kill('b');

const paths = (await files.readdir('/texts')).map((name) => `/texts/${name}`);
await using jobs = await Jobs.open(cluster);
const countWords = new URL('./actors/count-words.js', import.meta.url);
const total = new Map<string, number>();
for await (const counts of jobs.map<[string, number][]>(countWords, paths)) {
  for (const [word, n] of counts) total.set(word, (total.get(word) ?? 0) + n);
}

for (const [word, n] of [...total].sort(([, a], [, b]) => b - a).slice(0, 3)) console.log(word, n);
