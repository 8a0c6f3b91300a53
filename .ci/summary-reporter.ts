/** Appends the times of each test file, and its retried tests, to the tables that `.ci/run` prints last. */
import { appendFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Reporter } from 'vitest/node';

export function summaryReporter(folder: string): Reporter {
  const append = (table: string, row: string) => appendFileSync(join(folder, table), `${row}\n`);
  return {
    onTestModuleEnd(module) {
      const file = module.relativeModuleId;
      const { collectDuration, duration } = module.diagnostic();
      const times = [module.meta().cpuSeconds ?? 0, (collectDuration + duration) / 1000];
      append('files', `${times.map((seconds) => seconds.toFixed(1).padStart(8)).join('')}  ${file}`);
      for (const test of module.children.allTests()) {
        if (!test.diagnostic()?.retryCount) continue;
        const reason = test.result().errors?.[0]?.message.split('\n')[0];
        append('retried', `  ${file} > ${test.fullName}: ${reason}`);
      }
    },
  };
}
