/** Plays a seed, and gives each of its runs to the judges. */
import { expect } from 'vitest';
import { simulateShop } from '../shop.ts';
import { judgeFlow } from './judge-flow.ts';
import { judgeLedger } from './judge-ledger.ts';
import { judgeObjections } from './judge-objections.ts';
import { judgeOrder } from './judge-order.ts';
import { type EndedRun, play, runCount } from './play.ts';
import { type Trace, traceOf } from './trace.ts';

export async function check(seed: number): Promise<void> {
  const runs: EndedRun[] = [];
  await simulateShop(async ({ cluster }) => void runs.push(...(await play(cluster))), { seed, nodes: 1 });
  expect(runs.length).toBeGreaterThanOrEqual(runCount);
  for (const run of runs) {
    let trace: Trace = new Map();
    try {
      trace = await traceOf(run);
      judgeLedger(run, trace);
      judgeFlow(run, trace);
      judgeObjections(run, trace);
      await judgeOrder(run, trace);
    } catch (error) {
      throw new Error(`${(error as Error).message}\n${describe(run, trace)}`, { cause: error });
    }
  }
}

function describe({ info, history }: EndedRun, trace: Trace): string {
  const parts = Array.from(trace.values(), ({ plan, path, key = '', beganAt, end }) => {
    const own = JSON.stringify({ ...plan, plan: undefined, plans: undefined, fallback: undefined });
    return `${path} ${own} ${key}: from ${beganAt}${end ? ` to ${end.at}` : ''} ${end?.error?.message ?? ''}`;
  });
  const entries = history.map(({ type, name, error }, at) => `${at} ${type} ${name} ${error?.message ?? ''}`);
  return [`The parts and the history of ${JSON.stringify(info.id)}:`, ...parts, ...entries].join('\n');
}
