/** The published claims about which followers a leader has to wait for. */

import { latencyOf } from '../../../measurement/latencies.ts';
import type { BenchResult, RunResult } from '../../../measurement/result.ts';
import { type Bar, showBar } from '../../../output/charts/bar-chart.ts';
import { barOf, isShorter, latencyBar, medianBars, msOf, namedTimeouts, type Paper } from './paper.ts';

/** From the leader to each of five nodes, which lie on a line. */
const roundTripsMs = [0, 10, 30, 70, 140];
const matrix = roundTripsMs.map((from) => roundTripsMs.map((to) => Math.abs(from - to) / 2)).join(';');
const layout = `The followers are ${roundTripsMs.slice(1).join(', ')} ms of round trip from the leader.`;
/** The heartbeat outlasts the longest round trip. */
const distantTimeouts = '--election-timeout 450-900 --heartbeat 150ms --hand-over off';
/** Covers the sync, and the tick of an open loop. */
const overheadMsMax = 3;

/** Whether a latency is that of one round trip to the nearest `quorum` nodes. */
function waitsFor(quorum: number, ms: Bar['ms']): boolean {
  const roundTripMs = roundTripsMs[quorum - 1] ?? Number.NaN;
  return ms !== null && ms >= roundTripMs && ms < roundTripMs + overheadMsMax;
}

const sizes = [1, 2, 3, 4, 5];

export const quorums: Paper<BenchResult> = {
  name: 'quorums',
  source: 'Howard, Malkhi and Spiegelman, Flexible Paxos: Quorum Intersection Revisited',
  url: 'https://arxiv.org/abs/1608.06696',
  basis: 'expected',
  setup: `Multi-Paxos runs with each accept quorum. ${layout} The expectations follow from the paper's rule that only quorums of different phases must intersect.`,
  commands: (repeats) =>
    [
      '--duration 2s',
      // A node without a disk is not restarted, so the losses add up.
      '--storage memory --timeout 1s --duration 6s --faults leader-kill',
      '--storage memory --timeout 1s --duration 12s --faults follower-kill,leader-kill',
    ].map(
      (rest) =>
        `run --algorithm multi-paxos --accept-quorum ${sizes} --latency ${matrix} ${distantTimeouts} --reads 0 --no-verify --rate 6 ${rest} --repeat ${repeats}`,
    ),
  evaluate([calm, ...struck]) {
    const bars = medianBars(
      (calm?.runs ?? []).map((run) =>
        latencyBar(run.algorithm, `quorum ${run.acceptQuorum}`, latencyOf(run.latencyMs, 'p50')),
      ),
    );
    const latency = {
      published: 'A write waits only for its accept quorum, which need not be a majority.',
      measured: `Quorums of 1 to 5 take ${bars.map(showBar).join(', ')}.`,
      agrees: sizes.every((size) => waitsFor(size, msOf(bars, 'multi-paxos', `quorum ${size}`))),
    };
    const survival = struck.map(({ runs }, at) => {
      const left = sizes.length - at - 1;
      const expected = sizes.filter((size) => size <= left && sizes.length + 1 - size <= left);
      const served = runs.filter(({ faults }) => typeof faults[at]?.firstAckAfterMs === 'number');
      const servedSizes = sizes.filter((size) => served.some((run) => run.acceptQuorum === size));
      return {
        published: `With ${left} nodes left and no leader, both phases have a quorum only if the accept quorum is ${expected.join(' or ')}.`,
        measured: `Writes resumed in ${served.length} of ${runs.length} runs, with accept quorum ${servedSizes.join(', ') || 'none'}.`,
        agrees: runs.every((run) => served.includes(run) === expected.includes(run.acceptQuorum ?? 0)),
      };
    });
    return {
      chart: {
        title: 'Median write latency by accept quorum',
        settings: [layout, 'The load is 6 writes per second.'],
        bars,
      },
      claims: [latency, ...survival],
    };
  },
};

export const regions: Paper<BenchResult> = {
  name: 'regions',
  source: 'Ongaro and Ousterhout, In Search of an Understandable Consensus Algorithm, §2, §8 and §9.3',
  url: 'https://raft.github.io/raft.pdf',
  basis: 'expected',
  setup: `${layout} For pipelining, three nodes with links of 20 ms serve 200 writes per second. The paper states these claims without measuring them.`,
  commands: (repeats) => [
    `run --algorithm raft,multi-paxos,omni-paxos --latency ${matrix} ${distantTimeouts} --no-verify --clients 1 --sweep reads=0,1 --duration 1s --repeat ${repeats}`,
    `run --algorithm raft:in-flight=1,raft --latency 20ms ${namedTimeouts} --reads 0 --no-verify --rate 200 --duration 2s --repeat ${repeats}`,
  ],
  evaluate(results) {
    const groupOf = ({ ratePerSecond, reads }: RunResult): string => {
      if (ratePerSecond !== null) return 'pipelining';
      return reads === 0 ? 'write' : 'read';
    };
    const bars = medianBars(
      results.flatMap(({ runs }) =>
        runs.map((run) => latencyBar(groupOf(run), run.algorithm, latencyOf(run.latencyMs, 'p50'))),
      ),
    );
    const claims = ['write', 'read'].map((operation) => {
      const own = bars.filter(({ group }) => group === operation);
      return {
        published: `A ${operation} takes one round trip to a majority, here 30 ms, however slow the others are.`,
        measured: `${own.map((bar) => `${bar.name}: ${showBar(bar)}`).join('; ')}.`,
        agrees: own.every(({ ms }) => waitsFor(3, ms)),
      };
    });
    const [serial, pipelined] = [
      barOf(bars, 'pipelining', 'raft:in-flight=1'),
      barOf(bars, 'pipelining', 'raft'),
    ];
    claims.push({
      published: 'Pipelining lowers the latency.',
      measured: `A write takes ${showBar(serial)} with one message in flight, and ${showBar(pipelined)} with many.`,
      agrees: isShorter(pipelined.ms, serial.ms),
    });
    const settings = [
      layout,
      'One client; for pipelining, 3 nodes, links of 20 ms and 200 writes per second.',
    ];
    return { chart: { title: 'Median latency across regions', settings, bars }, claims };
  },
};
