/** The overview: the state of the cluster now, and its recent history. */
import { renderButtons } from './actions.ts';
import { Chart } from './chart.ts';
import { renderEach } from './children.ts';
import { byId, duration, element, setText, timeOfDay, whole } from './dom.ts';
import { renderMembers } from './members.ts';
import type { LoggedEvent, Overview, Sample, Update } from './messages.ts';
import { createTable, renderTable } from './table.ts';
import { purposeOf, reignName } from './vocabulary.ts';

const healthLabels: Readonly<Record<string, readonly [label: string, tone: string]>> = {
  ok: ['Healthy', 'good'],
  degraded: ['Degraded', 'warn'],
  unavailable: ['Unavailable', 'bad'],
};
const levelLabels = { info: '', warn: 'Warning: ', error: 'Error: ' };

let charts: readonly Chart[] | undefined;
const groups = byId('first-groups').appendChild(createTable());

export function renderOverview({ overview, samples, events }: Update, isLive: boolean): void {
  renderFigures(overview, isLive);
  renderMembers(overview);
  renderMessages(overview);
  renderTable(groups, overview.groups);
  renderButtons(byId('faults'), overview.demo?.faults ?? []);
  renderButtons(byId('algorithms'), overview.demo?.algorithms ?? []);
  for (const id of ['problems', 'warnings'] as const)
    renderEach(byId(id), overview.health[id], {
      keyOf: String,
      create: () => element('li'),
      update: setText,
    });
  renderEvents(events);
  charts ??= createCharts(overview);
  const electionsMs = events.filter(({ name }) => name === 'leader').map(({ atMs }) => atMs);
  for (const chart of charts) chart.render(samples, electionsMs);
}

function renderFigures(
  { isOnStore, health, leader, algorithm, epoch, members, groupCount, groups, demo }: Overview,
  isLive: boolean,
): void {
  const figure = (id: string, value: string, detail: string, tone = ''): void => {
    const [, shown, below] = byId(id).children;
    setText(shown as Element, value);
    setText(below as Element, detail);
    byId(id).dataset['tone'] = tone;
  };
  const [label, tone] = healthLabels[health.status] ?? ['Checking', ''];
  const answering = members.filter(({ leads }) => leads !== undefined).length;
  const log = members.find(({ name }) => name === leader)?.log;
  const reach = isOnStore ? 'as the console finds it' : `${answering} of ${members.length} nodes answer`;
  if (isLive) figure('health', label, reach, tone);
  else figure('health', 'Unknown', 'no recent update', 'warn');
  figure('store', algorithm, 'holds the data of all instances');
  figure(
    'leader',
    leader ?? 'None',
    log === undefined
      ? 'of the default group'
      : `in ${reignName(log.algorithm).toLowerCase()} ${whole(log.term)}`,
  );
  figure('algorithm', algorithm, `in epoch ${whole(epoch)}`);
  const isCut = !isOnStore && groupCount > groups.rows.length;
  figure(
    'group-count',
    whole(groupCount),
    isCut ? `the first ${groups.rows.length} are below` : 'each with its own log',
  );
  if (demo === undefined) return;
  const { acknowledged, checked, lost, duplicated, failed } = demo.audit;
  figure('acknowledged', whole(acknowledged), `${whole(failed)} failed`);
  figure('lost', whole(lost), `of ${whole(checked)} checked`, lost === 0 ? 'good' : 'bad');
  figure('duplicated', whole(duplicated), `of ${whole(checked)} checked`, duplicated === 0 ? 'good' : 'bad');
}

function renderMessages({ messages, algorithm: running }: Overview): void {
  const shown = messages.filter(({ kinds }) => kinds.length > 0);
  renderEach(byId('messages'), shown, {
    keyOf: ({ algorithm }) => algorithm,
    create: createTable,
    update: (panel, { algorithm, kinds }) =>
      renderTable(panel, {
        title: `Messages of ${algorithm} in the default group${algorithm === running ? '' : ', before the swap'}`,
        columns: [
          { name: 'Kind', kind: 'code' },
          { name: 'Per second', kind: 'number' },
          { name: 'Total', kind: 'number' },
          { name: 'Purpose' },
        ],
        rows: kinds.map(({ kind, perSecond, total }) => ({
          cells: [kind, whole(perSecond), whole(total), purposeOf(algorithm, kind)],
        })),
      }),
  });
}

function renderEvents(events: readonly LoggedEvent[]): void {
  const newestFirst = events.toSorted((one, other) => one.atMs - other.atMs).reverse();
  renderEach(byId('events'), newestFirst, {
    keyOf: ({ atMs, message }) => `${atMs} ${message}`,
    create: () => element('li', '', element('time'), element('span')),
    update(item, { atMs, level, name, message }) {
      item.className = `${level} ${name === 'action' ? 'action' : ''}`;
      setText(item.firstElementChild as Element, `${timeOfDay(atMs)}.${`${atMs % 1_000}`.padStart(3, '0')}`);
      setText(item.lastElementChild as Element, levelLabels[level] + message);
    },
  });
}

function createCharts({ latencyNames }: Overview): Chart[] {
  const latencies = latencyNames.map((name, at) => ({
    name,
    pick: ({ latencyMs }: Sample) => latencyMs[at] ?? null,
  }));
  return [
    new Chart(
      byId('throughput'),
      [{ name: 'Commands per second', pick: ({ perSecond }) => perSecond }],
      whole,
    ),
    new Chart(byId('latency'), latencies, duration, true),
    new Chart(byId('lag'), [{ name: 'Entries behind', pick: ({ lag }) => lag }], whole),
  ];
}
