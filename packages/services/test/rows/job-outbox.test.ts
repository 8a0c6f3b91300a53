/** The order of answers that a real server gives only by chance. */
import type { RowHost } from '@quorate/cluster/store/format/actor-rows';
import type { JobRow, JobsReading } from '@quorate/cluster/store/format/row-contents';
import { expect, test } from 'vitest';
import { ManualClock } from '../../../bench/test/manual-clock.ts';
import { actorCommandKind, type OutboxJob, type OutboxPage } from '../../src/actors/message.ts';
import { JobOutbox, type JobOutboxParts } from '../../src/actors/rows/job-outbox.ts';
import { packJob } from '../../src/actors/rows/row-format.ts';

const body = packJob([null, 0, ['default', 'echo']] as unknown as OutboxJob);

test.for(['before', 'after'])(
  'a relay that has got another page during a commit, and recorded it %s, still gets the jobs of that commit',
  async (when) => {
    let [relayed, last] = [0, 1];
    const reading = (): JobsReading => ({
      ...{ createdAtMs: 1, relayed, mover: '', settler: '', hasNew: false, found: [], awaited: [] },
      waiting: [1, 2]
        .filter((n) => n > relayed && n <= last)
        .map((n): JobRow => [n, 'ada', body, null, null]),
    });
    const rows: Pick<RowHost['rows'], 'readJobs' | 'moveJobs'> = {
      readJobs: async () => reading(),
      async moveJobs(_, moves) {
        relayed = Math.max(relayed, moves.relayed ?? 0);
        return { firstNumbered: null, cursor: null };
      },
    };
    const clock = Object.assign(new ManualClock(), { defer: queueMicrotask });
    const host = { clock, rows, ended: new AbortController().signal };
    const outbox = new JobOutbox({ host, time: { now: () => ({}) } } as unknown as JobOutboxParts);
    const nextPage = async () =>
      ((await outbox.query(['outbox'], Infinity, undefined)) as OutboxPage)[1].map(([number]) => number);
    const record = () => outbox.propose([actorCommandKind.dropRelayed, 1, 'relay'], Infinity);

    const first = nextPage();
    expect(outbox.newSteps()).toBeDefined();
    expect(await first).toEqual([1]);
    if (when === 'before') await record();
    last = 2;
    outbox.noteSteps(2, reading());
    if (when === 'after') await record();
    expect(await nextPage()).toEqual([2]);
  },
);
