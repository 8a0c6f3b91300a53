/** Tasks count the words of stored files, after a node has died. */
import { embed } from 'quorate/embed';
import { Files } from 'quorate/services';
import countWords from './actors/count-words.ts';

const quorate = embed({ tasks: { 'count-words': countWords }, storage: { directory: './data' } });
const { cluster, jobs, tasks } = await quorate.open();
const files = await Files.open(cluster);
const lines = ['To be, or not to be, that is the question.', 'To sleep, perchance to dream.', 'Let be.'];
for (const [at, line] of lines.entries())
  await files.writeFile(`/texts/${at}.txt`, `${line}\n`.repeat(1_000));
await cluster.faults.kill('b');

const paths = (await files.readdir('/texts')).map((name) => `/texts/${name}`);
const total = new Map<string, number>();
for await (const counts of jobs.map(tasks['count-words'], paths)) {
  for (const [word, n] of counts) total.set(word, (total.get(word) ?? 0) + n);
}

for (const [word, n] of [...total].sort(([, a], [, b]) => b - a).slice(0, 3)) console.log(word, n);

await quorate.close();
