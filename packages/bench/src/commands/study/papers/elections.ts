/** The Raft paper's experiment on how the election timeout affects an outage. */
import { latencyOf } from '../../../measurement/latencies.ts';
import { showBar } from '../../../output/charts/bar-chart.ts';
import type { FailoverResult } from '../../failover/result.ts';
import { barOf, type Claim, isShorter, latencyBar, type Paper } from './paper.ts';

const plainRaft = 'raft:pre-vote=off';
/** A figure of ours agrees with a published one if it differs by at most this share. */
const tolerance = 0.25;

type Statistic = 'median' | 'mean' | 'max';

export const elections: Paper<FailoverResult> = {
  name: 'elections',
  source: 'Ongaro and Ousterhout, In Search of an Understandable Consensus Algorithm, §9.3 and figure 16',
  url: 'https://raft.github.io/raft.pdf',
  basis: 'published',
  setup: `The leader of five nodes crashes, and a sync takes 7 ms. The paper's Raft has no pre-vote. It ran 1,000 trials with unequal logs, so that only some nodes could win; we run far fewer, with equal logs. Our heartbeat is shorter, because timeouts are rounded up to a fifth of it. We measure until the first write, about 10 ms after the election. A figure agrees if it is within ${100 * tolerance} % of the published one.`,
  commands: (repeats) =>
    ['150-155 --heartbeat 10ms', '150-200 --heartbeat 10ms', '12-24 --heartbeat 6ms'].map(
      (timeouts) =>
        `failover --algorithm ${plainRaft},raft,multi-paxos --nodes 5 --kind crash --clients 1 --sync 7ms --hand-over off --election-timeout ${timeouts} --trials ${7 * repeats}`,
    ),
  evaluate(results) {
    const trials = results[0]?.failovers[0]?.trials.length;
    const barsOf = (figure: Statistic) =>
      results.flatMap(({ conditions, failovers }) =>
        failovers.map(({ algorithm, outageMs }) =>
          latencyBar(
            `timeout ${conditions.electionTimeoutMs.join('-')} ms`,
            algorithm,
            latencyOf(outageMs, figure),
          ),
        ),
      );
    const improves = (figure: Statistic, from: string, to: string) => {
      const at = (range: string) => barOf(barsOf(figure), `timeout ${range} ms`, plainRaft);
      return {
        measured: `Without pre-vote, the ${figure === 'max' ? 'longest' : figure} outage is ${showBar(at(from))} with ${from} ms, and ${showBar(at(to))} with ${to} ms.`,
        agrees: isShorter(at(to).ms, at(from).ms),
      };
    };
    const matches = (figure: Statistic, range: string, publishedMs: number): Claim => {
      const bar = barOf(barsOf(figure), `timeout ${range} ms`, plainRaft);
      return {
        published: `With a timeout of ${range} ms, the ${figure} outage is ${publishedMs} ms.`,
        measured: `Without pre-vote, the ${figure} of ${trials} trials is ${showBar(bar)}.`,
        agrees: bar.ms !== null && Math.abs(bar.ms - publishedMs) <= tolerance * publishedMs,
      };
    };
    const claims = [
      matches('median', '150-155', 287),
      matches('mean', '12-24', 35),
      {
        published: 'More randomness in the timeout improves the worst case.',
        ...improves('max', '150-155', '150-200'),
      },
      { published: 'A shorter timeout shortens the outage.', ...improves('mean', '150-200', '12-24') },
    ];
    const settings = [
      `5 nodes, one client, syncs of 7 ms, ${trials} trials`,
      'heartbeat 10 ms, or 6 ms with the shortest timeout',
    ];
    return {
      chart: { title: 'Median outage after the leader crashes', settings, bars: barsOf('median') },
      claims,
    };
  },
};
