/** Judges an `enqueue` whose id is taken. It succeeds only if the job with that id does what it asks for. */
import { wallSkewMsMax } from '@quorate/consensus/state/wall-time';
import { type Refusal, refusal } from '../../format/message.ts';
import { isFinished, type QueuedJob } from './queued-job.ts';

export function otherJob(id: string): Refusal {
  return refusal('ERR_CONFLICT', `the job with id ${JSON.stringify(id)} has another task or input`, {
    job: id,
  });
}

/**
 * For a job with the same task and input. Replacing it would let a late repetition undo a `cancel`. Repeating a job that
 * has failed succeeds, as it would have just before the failure.
 * @param runAtMs 0 if the repetition names no time
 */
export function checkRepetition(job: QueuedJob, runAtMs: number, nowMs: number): Refusal | undefined {
  const { id, state } = job;
  const conflict = (problem: string): Refusal =>
    refusal('ERR_CONFLICT', `the job with id ${JSON.stringify(id)} ${problem}`, { job: id, state });
  if (state === 'cancelled')
    return conflict('was cancelled. Call jobs.remove(id) before enqueue, or jobs.retry(id) to run that job');
  if (runAtMs === 0 || fitsTime(job, runAtMs, nowMs)) return undefined;
  return conflict(
    `has another runAt. To move it, call ${isFinished(job) ? '' : 'jobs.cancel(id) and '}jobs.remove(id) before enqueue. ` +
      'To repeat a call whose time is computed from now, pass delayMs instead',
  );
}

/** A job forgets its time once it is due. From then on every past time fits. Both may come from a clock that is a little ahead. */
function fitsTime(job: QueuedJob, runAtMs: number, nowMs: number): boolean {
  const pastMsMax = nowMs + wallSkewMsMax;
  const awaitsStart = job.state === 'delayed' && job.failures === 0 && job.atMs > pastMsMax;
  return awaitsStart ? Math.max(job.enqueuedAtMs, runAtMs) === job.atMs : runAtMs <= pastMsMax;
}
