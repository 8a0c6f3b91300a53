/** Writes `phased-schedule.snapshot` for later versions to open: a schedule whose `runAt` had passed, under version 11. */
import { writeFile } from 'node:fs/promises';
import { dayMs, QueueMachine, startMs } from '../queue/queue-machine.ts';

const machine = new QueueMachine(11);
machine.schedule('wages', 14 * dayMs, startMs - 33 * dayMs);
await writeFile(new URL('./phased-schedule.snapshot', import.meta.url), machine.state.snapshot());
