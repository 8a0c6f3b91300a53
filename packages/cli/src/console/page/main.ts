/** The entry point of the page, which runs in the browser: it shows whether the data is current, and switches between the views. */
import { byId, setText, timeOfDay } from './dom.ts';
import { filterLabels, Lists } from './lists.ts';
import { renderOverview } from './overview.ts';
import { ignoreStrayClick, renderUnasked } from './stray-clicks.ts';
import { Updates } from './updates.ts';

const modeLabels = { demo: 'Demo', write: 'Changes allowed', 'read-only': 'Read-only' };
const links = {
  connecting: { label: 'Connecting', notice: '' },
  live: { label: 'Live', notice: '' },
  waiting: {
    label: 'Waiting for data',
    notice: 'This list is waiting for an answer, and may be out of date.',
  },
  silent: { label: 'No answer', notice: 'The console does not answer.' },
  lost: { label: 'Disconnected', notice: 'The connection to the console is lost.' },
};
const { dataset } = document.body;
const lists = new Lists(render);
const updates = new Updates(render);

function render(): void {
  if (document.hidden) return;
  const { latest, state } = updates;
  const link = state === 'live' && lists.isLate ? 'waiting' : state;
  const { label, notice } = links[link];
  const lastMs = state === 'live' || state === 'connecting' ? undefined : latest?.samples.at(-1)?.atMs;
  dataset['link'] = link;
  setText(byId('link'), label);
  setText(byId('outdated'), lastMs ? `${notice} Its last update is from ${timeOfDay(lastMs)} UTC.` : notice);
  if (latest === undefined) return;
  const { mode, title, isOnStore } = latest.overview;
  dataset['mode'] = mode;
  document.body.toggleAttribute('data-store', isOnStore);
  setText(byId('mode'), modeLabels[mode]);
  setText(byId('title'), title);
  if (dataset['view'] === 'overview') renderUnasked(() => renderOverview(latest, state === 'live'));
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

addEventListener('hashchange', showView);
addEventListener('click', ignoreStrayClick, { capture: true });
showView();
