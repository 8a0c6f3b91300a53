/** Repeats published experiments. It runs the commands that it prints, so a reader gets the same figures from them. */

import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { messageOf } from '@quorate/core';
import { quoteForShell } from '../../../measurement/machine.ts';
import type { Links } from '../../../measurement/result.ts';
import { undoOnInterrupt, withTemporaryDirectory } from '../../../platform/cleanup.ts';
import type { Progress } from '../../../platform/progress.ts';
import { connectivity } from './connectivity.ts';
import { quorums, regions } from './distance.ts';
import { elections } from './elections.ts';
import { lagging } from './lagging.ts';
import type { Finding, Paper } from './paper.ts';
import { slowLeaders } from './slow-leaders.ts';

export const papers: readonly Paper[] = [elections, connectivity, quorums, lagging, regions, slowLeaders];

export interface RepeatedPaper extends Omit<Paper, 'commands' | 'evaluate'>, Finding {
  readonly commands: readonly string[];
}

/** A study runs only from the command line, so the main script is `quorate-bench`. */
const cli = process.argv[1] as string;
/** Bounds the memory. Simulated runs cannot affect each other's figures. */
const processesMax = 4;

const commandLine = (words: readonly string[]): string =>
  ['quorate-bench', ...words.map(quoteForShell)].join(' ');

/** An experiment with a command that failed is reported in `failures`, and gets no verdict. */
export async function repeatPapers(
  chosen: readonly Paper[],
  { seed, repeats, links = {} }: { readonly seed: number; readonly repeats: number; readonly links?: Links },
  progress: Progress,
): Promise<{ readonly papers: readonly RepeatedPaper[]; readonly failures: readonly string[] }> {
  const added = [
    ...(links.jitterMs ? ['--jitter', `${links.jitterMs}ms`] : []),
    ...(links.loss ? ['--loss', String(links.loss)] : []),
  ];
  const jobs = chosen.flatMap((paper) =>
    paper
      .commands(repeats)
      .map((line) => ({ paper, words: [...`${line} --simulated --seed ${seed}`.split(' '), ...added] })),
  );
  const results = new Map<(typeof jobs)[number], unknown>();
  const failures: string[] = [];
  const interrupt = new AbortController();
  const waiting = jobs.entries();
  const work = async (directory: string): Promise<void> => {
    for (const [at, job] of waiting) {
      const { signal } = interrupt;
      const json = join(directory, `${at}.json`);
      try {
        await promisify(execFile)(process.execPath, [cli, ...job.words, '--json', json], {
          signal,
          maxBuffer: 2 ** 26,
        });
        results.set(job, JSON.parse(readFileSync(json, 'utf8')));
      } catch (error) {
        signal.throwIfAborted();
        const { stderr } = error as { readonly stderr?: string };
        failures.push(`${commandLine(job.words)}: ${stderr?.trim() || messageOf(error)}`);
      }
      const done = results.size + failures.length;
      progress.say(`finished command ${done} of ${jobs.length} (${job.paper.name})`);
      progress.update(done / jobs.length, job.paper.name);
    }
  };
  const length = Math.min(availableParallelism(), processesMax);
  await withTemporaryDirectory('study', (directory) =>
    Promise.all(Array.from({ length }, () => work(directory))).finally(
      undoOnInterrupt(() => interrupt.abort()),
    ),
  );
  const repeated = chosen.flatMap(({ evaluate, ...about }) => {
    const own = jobs.filter(({ paper }) => paper.name === about.name);
    if (!own.every((job) => results.has(job))) return [];
    const commands = own.map(({ words }) => commandLine(words));
    const { chart, claims } = evaluate(own.map((job) => results.get(job)));
    if (added.length === 0) return { ...about, commands, chart, claims };
    const note = `Unlike in the source, the links also have ${added.join(' ')}.`;
    const settings = [...chart.settings, note];
    return { ...about, setup: `${about.setup} ${note}`, commands, chart: { ...chart, settings }, claims };
  });
  return { papers: repeated, failures };
}
