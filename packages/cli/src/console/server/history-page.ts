/** Reads one page of a run's history, and from other pages the starts and ends that belong to its entries. */
import type { WorkflowEvent } from '@quorate/services';
import type { RunInspector, ShownRun } from '@quorate/services/internal';
import { limit } from './columns.ts';

export interface HistoryPage {
  /** The position of the page's first entry, and that after its last. */
  readonly from: number;
  readonly to: number;
  readonly events: readonly WorkflowEvent[];
  /** Whether a start without an end among the events has none in the whole history. */
  readonly hasAllEnds: boolean;
}

export const pausePrefix = 'sleep after ';

/** How many entries are searched on each side of the page, which bounds the cost of a long history. */
const searchedMax = 2_000;
const searchedAtOnce = 200;

export const isStart = ({ type, name }: WorkflowEvent): boolean => type === 'started' && name !== 'run';
const isEnd = ({ type, name }: WorkflowEvent): boolean =>
  (type === 'completed' || type === 'failed') && name !== 'run';

export async function readHistoryPage(
  inspector: Pick<RunInspector, 'history'>,
  run: ShownRun,
  from: number,
): Promise<HistoryPage> {
  const read = async (at: number, count: number) =>
    (await inspector.history(run, at, count)).flatMap(withPause);
  const own = await read(from, limit);
  const to = Math.min(from + limit, run.entries);
  const namesOf = (events: readonly WorkflowEvent[]) => new Set(events.map(({ name }) => name));
  const [started, ended] = [namesOf(own.filter(isStart)), namesOf(own.filter(isEnd))];
  // The end of a step tells its duration by itself.
  const unstarted = namesOf(
    own.filter((one) => isEnd(one) && one.tookMs === undefined && !started.has(one.name)),
  );
  const unended = new Set([...started].filter((name) => !ended.has(name)));

  const events = [...own];
  for (let end = from; unstarted.size > 0 && end > Math.max(0, from - searchedMax); end -= searchedAtOnce) {
    const earlier = await read(Math.max(0, end - searchedAtOnce), Math.min(end, searchedAtOnce));
    events.unshift(...earlier.filter((one) => isStart(one) && unstarted.delete(one.name)));
  }
  let at = to;
  for (; unended.size > 0 && at < Math.min(run.entries, to + searchedMax); at += searchedAtOnce) {
    const later = await read(at, searchedAtOnce);
    events.push(...later.filter((one) => isEnd(one) && unended.delete(one.name)));
  }
  return { from, to, events, hasAllEnds: unended.size === 0 || at >= run.entries };
}

/** The pause before a retry has no entry for its start. */
function withPause(event: WorkflowEvent): WorkflowEvent[] {
  const { type, name, atMs, dueAtMs } = event;
  if (type !== 'failed' || dueAtMs === undefined) return [event];
  return [event, { type: 'started', name: `${pausePrefix}${name}`, atMs }];
}
