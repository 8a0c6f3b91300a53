/** Turns a part of a run's history into one row for each attempt, sleep, call, child and notice, on a common axis of time. */
import type { WorkflowEvent } from '@quorate/services';
import type { ShownRun } from '@quorate/services/internal';
import { durationText, eventNote } from '../../data/run-text.ts';
import { whole } from '../../short-text.ts';
import type { Link, Span, Table } from '../page/messages.ts';
import { code, number } from './columns.ts';

interface Activity {
  readonly name: string;
  readonly outcome: string;
  readonly fromMs: number;
  /** Undefined for an instant. */
  readonly tookMs: number | undefined;
  readonly note: string;
  readonly link: Link | undefined;
}

/** A run lists at most so many of its waits. */
const shownWaitsMax = 20;

const tones: Readonly<Record<string, Span['tone']>> = {
  completed: 'lead',
  notified: 'lead',
  failed: 'bad',
  waiting: 'warn',
  cancelling: 'warn',
  cancelled: 'warn',
};

/** @param from the position of the first of the events */
export function timelineOf(
  run: ShownRun,
  events: readonly WorkflowEvent[],
  from: number,
  nowMs: number,
): Table {
  const isLast = from + events.length >= run.entries;
  const isOpen = isLast && run.endedAtMs === undefined;
  const endMs = Math.max(isOpen ? nowMs : 0, ...events.map(({ atMs }) => atMs));
  const activities = activitiesOf(events, endMs, isOpen ? 'waiting' : isLast ? 'abandoned' : 'continues').map(
    (activity) =>
      isDropped(run, activity) ? { ...activity, outcome: 'dropped', tookMs: undefined } : activity,
  );
  const startMs = Math.max(run.startedAtMs, Math.min(endMs, ...activities.map(({ fromMs }) => fromMs)));
  // The worker has measured a step with its own clock, so the step may seem to begin before the run.
  const shareAt = (atMs: number): number => Math.max(0, atMs - startMs) / Math.max(1, endMs - startMs);
  const offsetAt = (atMs: number): string => `+${durationText(Math.max(0, atMs - run.startedAtMs))}`;
  const part = `, entries ${whole(from + 1)} to ${whole(from + events.length)} of ${whole(run.entries)}`;
  return {
    title: `Timeline${from === 0 && isLast ? '' : part}`,
    columns: [
      code('What'),
      { name: 'Outcome' },
      number('Start'),
      number('Duration'),
      { name: `${offsetAt(startMs)} to ${isOpen ? 'now' : offsetAt(endMs)}`, kind: 'span' },
      code('Details'),
    ],
    rows: activities.map(({ name, outcome, fromMs, tookMs, note, link }) => ({
      cells: [name, outcome, offsetAt(fromMs), tookMs === undefined ? '' : durationText(tookMs), '', note],
      span: { from: shareAt(fromMs), to: shareAt(fromMs + (tookMs ?? 0)), tone: tones[outcome] ?? 'plain' },
      ...(link && { links: { 0: link } }),
    })),
  };
}

/** The history has no entry for a sleep or a timeout that a scope has dropped, but the run no longer waits for it. */
function isDropped({ status, waitingFor }: ShownRun, { name, outcome }: Activity): boolean {
  if (outcome === 'abandoned') return name.startsWith('timeout ');
  const isListComplete = status === 'waiting' && waitingFor.length < shownWaitsMax;
  return (
    isListComplete && outcome === 'waiting' && /^(sleep|timeout) /.test(name) && !waitingFor.includes(name)
  );
}

/** @param unfinished the outcome of what has started and not ended among these events */
function activitiesOf(events: readonly WorkflowEvent[], endMs: number, unfinished: string): Activity[] {
  const byKey = new Map<string | number, Activity>();
  const begin = (name: string, fromMs: number, note: string, link?: Link) =>
    byKey.set(name, { name, outcome: unfinished, fromMs, tookMs: endMs - fromMs, note, link });
  for (const [position, event] of events.entries()) {
    const { name, type: outcome, atMs, tookMs } = event;
    const [begun, note] = [byKey.get(name), eventNote(event)];
    if (begun !== undefined) {
      const notes = [begun.note, note].filter(Boolean);
      byKey.set(name, { ...begun, outcome, tookMs: atMs - begun.fromMs, note: notes.join(': ') });
    } else if (outcome === 'started' && name !== 'run') begin(name, atMs, note, linkOf(event));
    else byKey.set(position, { name, outcome, fromMs: atMs - (tookMs ?? 0), tookMs, note, link: undefined });
    // The pause before a retry has no entry for its start.
    if (outcome === 'failed' && event.dueAtMs !== undefined) begin(`sleep after ${name}`, atMs, '');
  }
  return [...byKey.values()];
}

function linkOf({ name, target }: WorkflowEvent): Link | undefined {
  return (
    target && {
      view: name.startsWith('call ') ? 'actors' : 'workflows',
      definition: target.name,
      id: target.id,
    }
  );
}
