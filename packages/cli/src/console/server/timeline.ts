/** Turns a part of a run's history into one row for each attempt, sleep, call, child and notice, on a common axis of time. */
import type { WorkflowEvent } from '@quorate/services';
import type { ShownRun } from '@quorate/services/internal';
import { durationText, eventNote } from '../../data/run-text.ts';
import { shortened, whole } from '../../short-text.ts';
import type { Link, Span, Table } from '../page/messages.ts';
import { code, number } from './columns.ts';
import { type HistoryPage, isStart, pausePrefix } from './history-page.ts';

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
  stuck: 'bad',
  running: 'warn',
  waiting: 'warn',
  cancelling: 'warn',
  cancelled: 'warn',
};

const isStep = (name: string): boolean => /^(undo of )?step /.test(name);
const endOf = ({ fromMs, tookMs = 0 }: Activity): number => fromMs + tookMs;

export function timelineOf(run: ShownRun, page: HistoryPage, nowMs: number): Table {
  const { from, to, events, hasAllEnds } = page;
  const isLast = to >= run.entries;
  const isOpen = run.endedAtMs === undefined;
  const lastMs = Math.max(run.startedAtMs, ...events.map(({ atMs }) => atMs));
  const untilMs = hasAllEnds ? Math.max(lastMs, run.endedAtMs ?? nowMs) : lastMs;
  const unfinished = hasAllEnds ? (isOpen ? 'waiting' : 'abandoned') : 'continues';
  const recorded = activitiesOf(events, untilMs, unfinished).map((activity) =>
    isDropped(run, activity) ? { ...activity, outcome: 'dropped', tookMs: undefined } : activity,
  );
  const activities = withNoticeWaits(recorded, events);
  if (isLast && isOpen) addUnrecorded(activities, run, lastMs, untilMs);
  const endMs = Math.max(lastMs, ...activities.map(endOf));
  const startMs = Math.max(run.startedAtMs, Math.min(endMs, ...activities.map(({ fromMs }) => fromMs)));
  // The worker has measured a step with its own clock, so the step may seem to begin before the run.
  const shareAt = (atMs: number): number => Math.max(0, atMs - startMs) / Math.max(1, endMs - startMs);
  const offsetAt = (atMs: number): string => `+${durationText(Math.max(0, atMs - run.startedAtMs))}`;
  const part = `, entries ${whole(from + 1)} to ${whole(to)} of ${whole(run.entries)}`;
  return {
    title: `Timeline${from === 0 && isLast ? '' : part}`,
    columns: [
      code('What'),
      { name: 'Outcome' },
      number('Start'),
      number('Duration'),
      { name: `${offsetAt(startMs)} to ${isOpen && endMs >= nowMs ? 'now' : offsetAt(endMs)}`, kind: 'span' },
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
    byKey.set(name, {
      name,
      outcome: unfinished === 'waiting' && isStep(name) ? 'running' : unfinished,
      fromMs,
      tookMs: endMs - fromMs,
      note,
      link,
    });
  for (const [position, event] of events.entries()) {
    const { name, type: outcome, atMs, tookMs } = event;
    const [begun, note] = [byKey.get(name), eventNote(event)];
    if (begun !== undefined) {
      const notes = [begun.note, note].filter(Boolean);
      byKey.set(name, { ...begun, outcome, tookMs: atMs - begun.fromMs, note: notes.join(': ') });
    } else if (isStart(event)) begin(name, atMs, note, linkOf(event));
    else byKey.set(position, { name, outcome, fromMs: atMs - (tookMs ?? 0), tookMs, note, link: undefined });
  }
  return [...byKey.values()];
}

/**
 * The history has no entry for the start of a wait for a notice, so its bar begins at the entry before it. A notice that
 * arrives while the run is busy with something else has not been waited for.
 */
function withNoticeWaits(activities: readonly Activity[], events: readonly WorkflowEvent[]): Activity[] {
  return activities.map((activity) => {
    const { name, outcome, fromMs: atMs } = activity;
    if (outcome !== 'notified') return activity;
    const isBusy = activities.some(
      (other) => other.outcome !== 'abandoned' && other.fromMs < atMs && endOf(other) > atMs,
    );
    const previous = events[events.findIndex((event) => event.name === name) - 1];
    if (isBusy || previous === undefined) return activity;
    return { ...activity, fromMs: previous.atMs, tookMs: atMs - previous.atMs };
  });
}

/** Adds what an open run has been doing since its last entry, which only its state tells. */
function addUnrecorded(activities: Activity[], run: ShownRun, fromMs: number, nowMs: number): void {
  const add = (name: string, outcome: string, note = ''): void => {
    const begun = activities.find((one) => one.name === name && one.outcome === 'running');
    const row = { name, fromMs, tookMs: nowMs - fromMs, link: undefined, ...begun, outcome, note };
    if (begun === undefined) activities.push(row);
    else activities[activities.indexOf(begun)] = row;
  };
  for (const name of run.waitingFor) if (name.startsWith('notice ')) add(name, 'waiting');
  if (run.status === 'stuck') {
    const { problem = '', stuckUndo } = run;
    // The last attempt of a step that makes its run stuck is not recorded, but the problem begins with its name.
    const step = /^step .*? #\d+(, attempt \d+)?(?= keeps failing| was in flight)/.exec(problem)?.[0];
    add(stuckUndo ?? step ?? 'run', 'stuck', shortened(problem));
  }
  if (run.status !== 'running') return;
  const retries = activities
    .filter(({ name, outcome }) => name.startsWith(pausePrefix) && outcome === 'completed')
    .map(({ name }) => nextAttemptOf(name.slice(pausePrefix.length)))
    .filter((name) => !activities.some((one) => one.name === name));
  for (const name of run.isCancelled ? [] : retries) add(name, 'running');
  if (!activities.some(({ outcome }) => outcome === 'running'))
    add('next step', 'running', 'A step without an undo gets its name here when its first attempt ends.');
}

function nextAttemptOf(name: string): string {
  const [, step, attempt = 1] = /^(.*?)(?:, attempt (\d+))?$/s.exec(name) ?? [];
  return `${step}, attempt ${Number(attempt) + 1}`;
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
