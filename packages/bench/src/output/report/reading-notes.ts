/** The notes that explain the terms of a report. Each appears only if a run needs it. */
import type { RunResult } from '../../measurement/result.ts';
import { showProperty } from '../figures.ts';
import { type Html, html } from './html.ts';

const wasCheckedFor =
  (property: string) =>
  (run: RunResult): boolean =>
    run.verified !== null && showProperty([run]) === property;

const notes: readonly (readonly [appliesTo: (run: RunResult) => boolean, note: Html])[] = [
  [
    ({ faults, linkDelayMs }) => faults.length > 0 || typeof linkDelayMs === 'object',
    html`The <em>leader</em> is the server that puts all requests in order; the others stand by to take over.`,
  ],
  [
    wasCheckedFor('linearizable'),
    html`A history is <em>linearizable</em> if one copy of the data, serving one request at a time, could have given
the same answers.`,
  ],
  [
    () => true,
    html`An operation counts at the moment it ends. The charts of a single run have a step for every 100&nbsp;ms.`,
  ],
  [
    ({ slices }) => slices.slice(0, -1).some(({ ok }) => ok === 0),
    html`Where no operation ended, throughput is zero and the latency lines have a gap.`,
  ],
  [
    () => true,
    html`Latency is drawn on a logarithmic scale. At the 99th <em>percentile</em>, or p99, 99 of 100 operations were at
least that fast.`,
  ],
  [
    ({ repeat }) => repeat !== undefined,
    html`Charts that combine repeats show their medians, or over time the repeat in the middle.`,
  ],
  [
    ({ ratePerSecond }) => ratePerSecond === null,
    html`With a fixed number of operations <em>outstanding</em>, each client waits for its answer before it asks again.`,
  ],
  [
    ({ ratePerSecond }) => ratePerSecond !== null,
    html`With a rate, latency counts from the moment an operation was due, so a stall delays all that fell into it.`,
  ],
  [
    ({ linkDelayMs }) => linkDelayMs !== undefined,
    html`A link's <em>delay</em> applies in each direction between two nodes.`,
  ],
  [
    ({ linkDelayMs, clientsAt }) => linkDelayMs !== undefined && clientsAt === undefined,
    html`Without <code>--clients-at</code>, clients reach every node without a delay.`,
  ],
  [
    ({ clientsAt }) => clientsAt !== undefined,
    html`A client <em>at</em> a node has the links of that node: it reaches the others with their delays.`,
  ],
  [
    ({ falseElections, swept }) =>
      falseElections !== undefined && (falseElections > 0 || swept !== undefined),
    html`A <em>false election</em> is one that no fault explains. If nobody won, each longest election timeout without
a leader counts as one.`,
  ],
  [
    ({ faults }) => faults.some(({ affected }) => affected),
    html`The row of a fault has every operation that was in flight within its band. One has <em>stalled</em> if it took
over twice the p99 that its kind had before the first fault. Stalled operations and errors are summed over repeats.`,
  ],
  [
    ({ acceptQuorum }) => acceptQuorum !== undefined,
    html`The <em>accept quorum</em> is the number of nodes that must store a write. The smaller it is, the more nodes an
election needs.`,
  ],
  [
    ({ faults }) => faults.length > 0,
    html`The pale band of a fault lasts from its injection until it was healed. A stronger band is an <em>outage</em>:
an unusually long time in which no new write was acknowledged. Without writes, reads count instead.`,
  ],
  [
    ({ operations }) => operations.failed + operations.unknown > 0,
    html`<em>Failed</em> operations did not happen. <em>Unknown</em> ones may have. Both count as slower than all
others, and a percentile that falls among them is shown as “failed”.`,
  ],
  [
    wasCheckedFor('consistent'),
    html`An app is <em>consistent</em> if its replicas agree, and each acknowledged command was applied exactly once.`,
  ],
  [
    wasCheckedFor('exclusive'),
    html`Locks are <em>exclusive</em> if each had one holder at a time, and each grant a higher token than the last.`,
  ],
  [
    wasCheckedFor('balanced'),
    html`A bank is <em>balanced</em> if every audit found the right sum and each transfer happened once.`,
  ],
  [({ span }) => span !== undefined, html`The <em>span</em> is the number of shards in a transaction.`],
  [
    wasCheckedFor('serializable'),
    html`Lists are <em>serializable</em> if one order of the transactions, true to real time, explains every read.`,
  ],
  [
    ({ cpuMicrosecondsPerOperation }) => cpuMicrosecondsPerOperation !== null,
    html`CPU time is that of all threads of the process: the clients, every node and the compiler.`,
  ],
];

export function readingNotes(runs: readonly RunResult[]): Html {
  return html`<section class="notes">
<h2>How to read the figures</h2>
<ul>
${notes.flatMap(([appliesTo, note]) => (runs.some(appliesTo) ? html`<li>${note}</li>\n` : []))}</ul>
</section>`;
}
