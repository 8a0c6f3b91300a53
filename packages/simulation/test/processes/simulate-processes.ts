/** The scripts that are played on a shared directory: the faults of a seed, interrupted takeovers and joins, and a reload. */
import { drawWeighted, oneOf } from '../../src/cluster/fault-plan.ts';
import { type ProcessesOptions, ProcessesRun } from './processes-run.ts';

const strikeWeights = [
  ['reset', 3],
  ['half-open', 2],
  ['stall', 2],
  ['kill', 3],
  ['stop', 2],
  ['pause', 2],
  ['start', 3],
] as const;
type Strike = (typeof strikeWeights)[number][0];

const strikesPerRun = 25;
const processesMax = 5;

/** Strikes connections and processes as the seed says. @throws what did not hold */
export async function simulateProcesses(options: ProcessesOptions): Promise<ProcessesRun> {
  const run = new ProcessesRun(options);
  const { random } = run;
  for (const canOwn of [true, true, true, false]) run.start({ canOwn });
  for (let count = 0; count < strikesPerRun; count++) {
    // Short pauses let a strike meet the takeover or the handshake that the previous one has caused.
    await run.runFor(random.next() * oneOf(random, [3, 60, 300, 1_500]));
    strike(run, drawWeighted<Strike>(random, strikeWeights));
    keepOneWorker(run);
  }
  // A paused worker may have been told to stop, which it does when it resumes.
  await run.runUntil(() => run.processes.every(({ clock }) => !clock.isPaused), 'the pauses did not end');
  await run.runFor(1);
  keepOneWorker(run);
  await run.finish();
  return run;
}

function keepOneWorker(run: ProcessesRun): void {
  if (!run.processes.some((process) => run.workers.has(process) && process.isActive)) run.start();
}

function strike(run: ProcessesRun, kind: Strike): void {
  const { random, processes, sockets, trace, time } = run;
  // A long one exceeds the silence after which a link is closed.
  const durationMs = random.next() * oneOf(random, [100, 2_000, 16_000]);
  if (kind === 'start') {
    if (processes.length < processesMax) run.start({ canOwn: random.chance(0.8) });
  } else if (kind === 'kill' || kind === 'stop' || kind === 'pause') {
    const process = (random.chance(0.6) ? run.owner : undefined) ?? oneOf(random, processes);
    trace.add(time.nowMs, `strike: ${kind} ${process.name}`);
    if (kind === 'kill') process.kill();
    else if (kind === 'stop') run.stop(process);
    else if (!process.clock.isPaused) {
      process.pause({ mainOnly: random.chance(0.5) });
      time.after(durationMs, () => process.resume());
    }
    if (kind !== 'pause' && random.chance(0.6)) run.start();
  } else if (sockets.streams.length > 0) {
    const stream = oneOf(random, sockets.streams);
    trace.add(time.nowMs, `strike: ${kind} ${stream.name}`);
    if (kind === 'reset') stream[random.chance(0.5) ? 'reset' : 'fail']();
    else if (kind === 'stall') stream.stall(durationMs);
    else stream.halfOpen({ otherFails: random.chance(0.5) });
  }
}

/**
 * Kills the owner, and its successor `step` steps after that has taken the lock. A step is a turn of the successor's main
 * thread, or a change of a disk.
 * @returns false if the successor served before that step @throws what did not hold
 */
export async function interruptTakeover(options: ProcessesOptions, step: number): Promise<boolean> {
  const run = await withWorkers(options, 3);
  run.owner?.kill();
  await run.runUntil(() => run.owner !== undefined, 'no process took the lock');
  const { owner: successor, host } = run;
  const progress = (): number => host.drive.diskChanges + (successor?.turns ?? 0);
  const killAt = progress() + step;
  await run.runUntil(() => progress() >= killAt || run.haveTakenOver.size > 0, 'the takeover did not end');
  const isInterrupted = run.haveTakenOver.size === 0;
  successor?.kill();
  await run.finish();
  return isInterrupted;
}

/**
 * Lets one guest after the other join. The connections of the first fail after one turn of its thread, those of the second
 * after two, and so on, until a guest has joined before that.
 * @returns how many joins were interrupted @throws what did not hold
 */
export async function interruptJoins(options: ProcessesOptions): Promise<number> {
  const run = await withWorkers(options, 1);
  for (let turns = 1; ; turns++) {
    const guest = run.start({ canOwn: false });
    const hasJoined = (): boolean => guest.cluster !== undefined;
    await run.runUntil(() => guest.turns >= turns || hasJoined(), 'the guest did not run');
    if (hasJoined()) {
      await run.finish();
      return turns - 1;
    }
    for (const stream of run.sockets.streams) if (stream.thread === guest.clock) stream.fail();
    await run.runUntil(hasJoined, 'the guest did not join');
    guest.kill();
  }
}

/**
 * Replaces four workers one by one. The owner goes first, when all other old workers could succeed it. Each is
 * stopped when its replacement has joined.
 * @returns how often the owner changed @throws what did not hold
 */
export async function reloadProcesses(options: ProcessesOptions): Promise<number> {
  const run = await withWorkers(options, 4);
  const { owner, processes } = run;
  for (const leaving of new Set([...(owner ? [owner] : []), ...processes])) {
    const replacement = run.start();
    await run.runUntil(() => replacement.cluster !== undefined, 'the new worker did not join');
    run.stop(leaving);
    await run.runUntil(() => !leaving.isRunning, 'the old worker did not stop');
    // Otherwise the next worker would find the lock free, and the ranks of the guests would decide nothing.
    await run.runUntil(() => run.owner !== undefined, 'no process took the lock');
    await run.runFor(1 + run.random.next() * 100);
  }
  await run.settle();
  const changes = run.owners.size - 1;
  await run.finish();
  return changes;
}

/** Resolves when `count` workers have been started and commands are being acknowledged. */
export async function withWorkers(options: ProcessesOptions, count: number): Promise<ProcessesRun> {
  const run = new ProcessesRun(options);
  for (let at = 0; at < count; at++) {
    run.start();
    await run.runFor(2);
  }
  await run.runUntil(() => run.calls.acknowledged >= count, 'the workers did not start');
  return run;
}
