/** The entry point of the page, which runs in the browser: it follows the server's updates and switches between the views. */
import { byId, setText } from './dom.ts';
import { filterLabels, Lists } from './lists.ts';
import { historyMax, type Update } from './messages.ts';
import { renderOverview } from './overview.ts';

const modeLabels = { demo: 'Demo', write: 'Changes allowed', 'read-only': 'Read-only' };
const linkLabels = { live: 'Live', waiting: 'Waiting for data', lost: 'Disconnected' };
const { dataset } = document.body;
const lists = new Lists(showLink);
let latest: Update | undefined;

function render(): void {
  if (latest === undefined || document.hidden) return;
  const { mode, title, isOnStore } = latest.overview;
  dataset['mode'] = mode;
  document.body.toggleAttribute('data-store', isOnStore);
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

function showLink(): void {
  const state = updates.readyState !== EventSource.OPEN ? 'lost' : lists.isLate ? 'waiting' : 'live';
  dataset['link'] = state;
  setText(byId('link'), linkLabels[state]);
}

const updates = new EventSource('updates');
updates.onopen = () => {
  // Each connection begins with the whole history.
  latest = undefined;
  showLink();
};
updates.onerror = showLink;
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
