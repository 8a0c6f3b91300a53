/** How many cores this process can use. Before version 22, Node does not consider the CPU quota of a container. */
import { readFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { posix } from 'node:path';

export function usableCores(): number {
  return Math.min(availableParallelism(), Math.ceil(cpuQuota('/')));
}

/** The smallest quota, in cores, of the control groups that contain this process. Infinite without one. */
export function cpuQuota(fileSystemRoot: string): number {
  const read = (...path: string[]): string => {
    try {
      return readFileSync(posix.join(fileSystemRoot, ...path), 'utf8');
    } catch {
      // This is not Linux, the group has no such file, or the permission model hides it.
      return '';
    }
  };
  const quotas = read('proc/self/cgroup')
    .split('\n')
    .flatMap((line) => {
      const [, controllers, group] = /^\d+:([^:]*):(\/.*)$/.exec(line) ?? [];
      if (controllers === undefined || group === undefined) return [];
      // A container may see its own group as the root, whatever the path says.
      const groups = group.split('/').map((_, at, names) => names.slice(0, at + 1).join('/'));
      if (controllers === '') return groups.map((one) => read('sys/fs/cgroup', one, 'cpu.max').split(' '));
      if (!controllers.split(',').includes('cpu')) return [];
      return groups.map((one) =>
        ['quota', 'period'].map((name) => read('sys/fs/cgroup/cpu', one, `cpu.cfs_${name}_us`)),
      );
    });
  return Math.min(
    ...quotas.map(([quota, period]) => Number(quota) / Number(period)).filter((cores) => cores > 0),
  );
}
