/** The experiments with which QuePaxa argues against timeouts: delays that move, a slow leader, and short timeouts. */
import { latencyOf } from '../../../measurement/latencies.ts';
import type { BenchResult, RunResult } from '../../../measurement/result.ts';
import { showBarAndRange } from '../../../output/charts/bar-chart.ts';
import { showCost, showCount } from '../../../platform/numbers.ts';
import { medianOf } from '../../../runner/run/medians.ts';
import {
  type Claim,
  isShorter,
  latencyBar,
  medianBars,
  msOf,
  outageBar,
  type Paper,
  showSeeds,
} from './paper.ts';

/** Roughly those between Tokyo, Mumbai, Singapore, Ireland and São Paulo. Their mean is the paper's 180 ms. */
const roundTripsMs = [
  [0, 125, 70, 200, 257],
  [125, 0, 55, 122, 300],
  [70, 55, 0, 172, 325],
  [200, 122, 172, 0, 177],
  [257, 300, 325, 177, 0],
];
const matrix = roundTripsMs.map((row) => row.map((ms) => ms / 2)).join(';');
const rate = 50;
const elected = ['raft', 'multi-paxos'];
const all = `--algorithm ${elected},quepaxa:hedge=100`;
const longTimeouts = '--election-timeout 1000-2000 --heartbeat 100ms';
const shortTimeouts = '--election-timeout 100-200 --heartbeat 33ms';

const experiments = {
  'no fault': `${all} ${longTimeouts} --duration 6s`,
  'attack on any minority': `${all} ${longTimeouts} --duration 34s --faults delay-attack:for=30s`,
  'attack on the leader': `${all} ${longTimeouts} --duration 34s --faults delay-attack:on=leader:for=30s`,
  'slow leader': `${all} ${longTimeouts} --duration 34s --faults slow-links:by=500ms:for=30s`,
  'slow leader, with hand-over': `--algorithm ${elected} ${longTimeouts} --duration 34s --faults slow-links:by=500ms:for=30s --hand-over on`,
  'short timeouts': `--algorithm ${elected} ${shortTimeouts} --duration 6s`,
  'outage after a crash': `${all} ${longTimeouts} --duration 16s --faults leader-kill`,
  'outage after a crash, short timeouts': `--algorithm ${elected} ${shortTimeouts} --duration 16s --faults leader-kill`,
};
type Experiment = keyof typeof experiments;

const published = { medianMs: 380, recoveryMs: [303, 473] } as const;
/** Within this factor, two figures count as comparable. */
const comparable = 1.1;

const nameOf = ({ algorithm }: RunResult): string => algorithm.replace(/:.*/, '');

function msIn(run: RunResult): number | null {
  const [fault] = run.faults;
  if (fault === undefined) return latencyOf(run.latencyMs, 'p50');
  return fault.kind === 'leader-kill' ? outageBar(run).ms : latencyOf(fault.during, 'p50Ms');
}

export const slowLeaders: Paper<BenchResult> = {
  name: 'slow-leaders',
  source: 'Tennage et al., QuePaxa: Escaping the Tyranny of Timeouts in Consensus, SOSP 2023',
  url: 'https://bford.info/pub/os/quepaxa',
  basis: 'published',
  setup: `Five regions, with a mean round trip of 180 ms, serve ${rate} writes per second. An attack delays two nodes by 500 ms, and moves every 5 s; a slow leader stays 500 ms late. Election timeouts are 1 to 2 s, and QuePaxa hedges after 100 ms. Our QuePaxa is an independent variant. Our one client is next to every node and sends only to the leader, whereas the paper's clients send to all nodes.`,
  commands: (repeats) =>
    Object.values(experiments).map(
      (rest) =>
        `run --latency ${matrix} --reads 0 --rate ${rate} --warm-up 3s ${rest}${rest.includes('--hand-over') ? '' : ' --hand-over off'} --repeat ${repeats}`,
    ),
  evaluate(results) {
    const samples = Object.keys(experiments).flatMap((group, at) =>
      (results[at]?.runs ?? []).map((run) => ({ group, name: nameOf(run), run })),
    );
    const bars = medianBars(samples.map(({ group, name, run }) => latencyBar(group, name, msIn(run))));
    const shown = (group: Experiment, names: readonly string[]): string =>
      bars
        .filter((bar) => bar.group === group && names.includes(bar.name))
        .map((bar) => `${bar.name}: ${showBarAndRange(bar)}`)
        .join('; ');
    const figure = (group: Experiment, name: string, of: (run: RunResult) => number | undefined): number =>
      medianOf(samples, (one) => (one.group === group && one.name === name ? of(one.run) : null)) ?? 0;
    const messagesOf = (name: string): string =>
      showCost(figure('no fault', name, ({ cost }) => cost?.messages));
    const isFast = (group: Experiment, name: string): boolean =>
      isShorter(msOf(bars, group, name), published.medianMs);
    const under = (group: Experiment, what: string): Claim => ({
      published: `Under ${what}, QuePaxa's median stays below ${published.medianMs} ms.`,
      measured: `${shown(group, ['quepaxa'])}.`,
      agrees: isFast(group, 'quepaxa'),
    });
    const rates = elected.map((name) => figure('short timeouts', name, (run) => run.throughputPerSecond));
    const claims = [
      {
        published: 'Without faults, QuePaxa is about as fast as Multi-Paxos.',
        measured: `${shown('no fault', ['multi-paxos', 'quepaxa'])}. A write takes ${messagesOf('multi-paxos')} and ${messagesOf('quepaxa')} messages. Simulated time cannot compare their throughput.`,
        agrees: isShorter(
          msOf(bars, 'no fault', 'quepaxa'),
          comparable * (msOf(bars, 'no fault', 'multi-paxos') ?? 0),
        ),
      },
      under('attack on any minority', 'an attack on any minority'),
      under('attack on the leader', 'an attack that follows the leader'),
      under('slow leader', 'a slow leader'),
      {
        published: 'Attacks and slow leaders severely slow down Raft and Multi-Paxos.',
        measured: `Under an attack on the leader, ${shown('attack on the leader', elected)}. With a slow leader, ${shown('slow leader', elected)}. With Quorate's hand-over, which the paper's lack, ${shown('slow leader, with hand-over', elected)}.`,
        agrees: elected.every(
          (name) => !isFast('attack on the leader', name) && !isFast('slow leader', name),
        ),
      },
      {
        published: 'Raft and Multi-Paxos stop when their timeout is shorter than the mean round trip.',
        measured: `With timeouts of 100 to 200 ms, they acknowledge ${rates.map((one) => showCount(Math.round(one))).join(' and ')} of ${rate} writes per second. Their leader was elected before the links were delayed, and its heartbeats do not wait for answers. If it crashes, the outage is ${shown('outage after a crash, short timeouts', elected)}.`,
        agrees: rates.every((one) => one < rate / 10),
      },
      {
        published: `QuePaxa recovers from a dead leader in ${published.recoveryMs.join(' to ')} ms.`,
        measured: `${shown('outage after a crash', [...elected, 'quepaxa'])}. We measure until a new write is acknowledged, for which the client must find the next leader.`,
        agrees: isShorter(msOf(bars, 'outage after a crash', 'quepaxa'), published.recoveryMs[1]),
      },
    ];
    const settings = [
      `5 regions, ${rate} writes per second, delays of 500 ms`,
      showSeeds(samples.map(({ run }) => run)),
    ];
    return {
      chart: { title: 'Median write under delays, and the outage after a crash', settings, bars },
      claims,
    };
  },
};
