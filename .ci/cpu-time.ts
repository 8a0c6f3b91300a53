/** Records the CPU time of each test file, including its threads and the processes that it has waited for. */
import { readFileSync } from 'node:fs';
import { afterAll } from 'vitest';

declare module 'vitest' {
  interface TaskMeta {
    cpuSeconds?: number;
  }
}

/** Fields 14 to 17 in proc(5) are the times of the process and its children, in hundredths of a second. */
function cpuSeconds(): number {
  const afterName = readFileSync('/proc/self/stat', 'utf8').replace(/^.*\) /, '');
  return (
    afterName
      .split(' ')
      .slice(11, 15)
      .reduce((sum, ticks) => sum + Number(ticks), 0) / 100
  );
}

const before = cpuSeconds();
// biome-ignore lint/correctness/noEmptyPattern: Vitest reads the names of fixtures from this pattern
afterAll(({}, file) => {
  file.meta.cpuSeconds = cpuSeconds() - before;
});
