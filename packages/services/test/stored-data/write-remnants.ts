/** Writes `remnants.snapshot` for later versions to open: a record, and a job whose result was evicted, under version 10. */
import { writeFile } from 'node:fs/promises';
import { hourMs, QueueMachine } from '../queue/queue-machine.ts';
import { withLimits } from '../queue/random-queue-commands.ts';

withLimits({ finishedBytesMax: 2_000, resultBytesMin: 1_500 });
const machine = new QueueMachine(10);
for (const id of ['evicted', 'kept']) machine.run(id, 'x'.repeat(900), { keepMs: 2 * hourMs });
machine.run('record', 'fail');
machine.pass(hourMs);
await writeFile(new URL('./remnants.snapshot', import.meta.url), machine.state.snapshot());
