/** Shows a table that the server has filled. */
import { renderButtons } from './actions.ts';
import { element, renderEach, setText } from './dom.ts';
import type { Link, Span, Table } from './messages.ts';

export function createTable(): HTMLElement {
  const table = element('table', '', element('thead', '', element('tr')), element('tbody'));
  const scroller = element('div', 'scroller', table);
  // A keyboard can scroll a wide table only if this takes the focus.
  scroller.tabIndex = 0;
  scroller.role = 'region';
  return element('section', 'panel', element('h2'), scroller, element('p', 'empty', 'Nothing on this page.'));
}

export function renderTable(panel: HTMLElement, { title, columns, rows }: Table): void {
  const part = (selector: string) => panel.querySelector(selector) as HTMLElement;
  setText(part('h2'), title);
  part('.scroller').ariaLabel = title;
  part('.scroller').hidden = rows.length === 0;
  part('.empty').hidden = rows.length > 0;
  const hasButtons = rows.some(({ buttons = [] }) => buttons.length > 0);
  const all = hasButtons ? [...columns, { name: 'Actions', kind: 'buttons' }] : columns;
  renderEach(
    part('thead tr'),
    all,
    () => element('th'),
    (cell, { name, kind = '' }) => {
      cell.className = kind;
      setText(cell, name);
    },
  );
  renderEach(
    part('tbody'),
    rows,
    () => element('tr'),
    (row, { cells, links, span, buttons = [] }) =>
      renderEach(
        row,
        all,
        () => element('td'),
        (cell, { kind = '' }, at) => {
          if (cell.className !== kind) cell.replaceChildren();
          cell.className = kind;
          if (kind === 'buttons') renderButtons(cell, buttons, cells[0]);
          else if (kind === 'span' && span !== undefined) renderSpan(cell, span);
          else renderCell(cell, cells[at] ?? '', links?.[at]);
        },
      ),
  );
}

/** The other cells say the same in words. */
function renderSpan(cell: HTMLElement, { from, to, tone }: Span): void {
  if (cell.firstElementChild === null) cell.append(element('div', 'track', element('div', 'period')));
  const bar = cell.querySelector('.period') as HTMLElement;
  bar.dataset['tone'] = tone;
  bar.style.marginLeft = `${100 * from}%`;
  bar.style.width = `${100 * (to - from)}%`;
}

function renderCell(cell: HTMLElement, text: string, link: Link | undefined): void {
  const anchor = cell.querySelector('a');
  if (link === undefined) {
    anchor?.remove();
    return setText(cell, text);
  }
  const { view, ...parameters } = link;
  const shown = anchor ?? element('a');
  shown.href = `#${view}?${new URLSearchParams(parameters)}`;
  setText(shown, text);
  if (anchor === null) cell.replaceChildren(shown);
}
