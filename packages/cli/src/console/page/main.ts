/** The entry point of the page, which runs in the browser: it follows the server's updates and switches between the views. */
import { byId, setText } from './dom.ts';
import { filterLabels, Lists } from './lists.ts';
import { historyMax, type Update } from './messages.ts';
import { renderOverview } from './overview.ts';

const modeLabels = { demo: 'Demo', write: 'Changes allowed', 'read-only': 'Read-only' };
const { dataset } = document.body;
const lists = new Lists();
let latest: Update | undefined;

function render(): void {
  if (latest === undefined || document.hidden) return;
  const { mode, title } = latest.overview;
  dataset['mode'] = mode;
  setText(byId('mode'), modeLabels[mode]);
  setText(byId('title'), title);
  if (dataset['view'] === 'overview') renderOverview(latest);
}

function showView(): void {
  const [wanted = '', query] = location.hash.slice(1).split('?');
  const list = filterLabels.has(wanted) ? wanted : undefined;
  dataset['view'] = list ?? 'overview';
  for (const link of document.querySelectorAll<HTMLAnchorElement>('nav a'))
    link.ariaCurrent = link.hash === `#${dataset['view']}` ? 'page' : null;
  lists.show(list, new URLSearchParams(query));
  render();
}

function showLink(state: 'live' | 'lost'): void {
  dataset['link'] = state;
  setText(byId('link'), state === 'live' ? 'Live' : 'Disconnected');
}

const updates = new EventSource('updates');
updates.onopen = () => {
  // Each connection begins with the whole history.
  latest = undefined;
  showLink('live');
};
updates.onerror = () => showLink('lost');
updates.onmessage = ({ data }) => {
  const { overview, samples, events }: Update = JSON.parse(data);
  latest = {
    overview,
    samples: [...(latest?.samples ?? []), ...samples].slice(-historyMax.samples),
    events: [...(latest?.events ?? []), ...events].slice(-historyMax.events),
  };
  render();
};
addEventListener('hashchange', showView);
document.addEventListener('visibilitychange', render);
showView();
