/** The CPU time of a tree of processes, on Linux. */
import { readdirSync, readFileSync } from 'node:fs';

const msPerTick = 10;

/** It includes the descendants that have ended. */
export function cpuMsBelow(root: number): number {
  const all = readdirSync('/proc').map(Number).filter(Number.isInteger).flatMap(describe);
  const ticksOf = (pid: number): number =>
    all.reduce(
      (sum, one) => sum + (one.pid === pid ? one.ticks : one.parent === pid ? ticksOf(one.pid) : 0),
      0,
    );
  return msPerTick * ticksOf(root);
}

/** @param data the directory of a running PostgreSQL */
export function serverPidIn(data: string): number {
  return Number.parseInt(readFileSync(`${data}/postmaster.pid`, 'utf8'), 10);
}

/** The cores that this process and its descendants have used, on average. */
export function coresUsed(): number {
  return cpuMsBelow(process.pid) / 1_000 / process.uptime();
}

function describe(pid: number): { pid: number; parent: number; ticks: number }[] {
  try {
    // See proc_pid_stat(5). The name of the program can contain spaces.
    const fields = readFileSync(`/proc/${pid}/stat`, 'utf8').replace(/.*\) /s, '').split(' ').map(Number);
    return [{ pid, parent: fields[1] ?? 0, ticks: fields.slice(11, 15).reduce((sum, one) => sum + one) }];
  } catch {
    // It has ended since it was listed.
    return [];
  }
}
