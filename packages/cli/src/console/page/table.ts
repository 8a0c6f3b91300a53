/** Shows a table that the server has filled. */
import { renderButtons } from './actions.ts';
import { byPosition, renderEach } from './children.ts';
import { element, setText } from './dom.ts';
import type { Button, Link, Span, Table } from './messages.ts';

/** Retry must not inherit the focus from Cancel, or a key that was meant to end a job would run it. */
const byAction = ({ action }: Button): string => action.name;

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
  const hasButtons = rows.some(({ buttons = [] }) => buttons.length > 0);
  const all = hasButtons ? [...columns, { name: 'Actions', kind: 'buttons' }] : columns;
  renderEach(part('tbody'), rows, {
    keyOf: ({ cells }) => cells[0] ?? '',
    create: () => element('tr'),
    stays: staysAsGone,
    update(row, { cells, links, span, buttons = [] }) {
      row.className = '';
      renderEach(row, all, {
        keyOf: ({ kind }, at) => `${at} ${kind}`,
        create: () => element('td'),
        update(cell, { name, kind = '' }, at) {
          cell.className = kind;
          cell.dataset['label'] = name;
          if (kind === 'buttons') renderButtons(cell, buttons, cells[0], byAction);
          else if (kind === 'span' && span !== undefined) renderSpan(cell, span);
          else renderCell(cell, cells[at] ?? '', links?.[at]);
        },
      });
    },
  });
  renderEach(part('thead tr'), all, {
    keyOf: byPosition,
    create: () => element('th'),
    update(cell, { name, kind = '' }) {
      cell.className = kind;
      setText(cell, name);
    },
  });
  const isEmpty = part('tbody').childElementCount === 0;
  part('.scroller').hidden = isEmpty;
  part('.empty').hidden = !isEmpty;
}

/**
 * A row that leaves the list under the pointer or the keyboard's focus is only struck out, so that no other takes its place.
 * It stays until the pointer has left the table, because the user may be on the way to the next row.
 */
function staysAsGone(row: HTMLElement): boolean {
  if (!row.matches(':is(:hover, tbody:hover > .gone, :has(:focus-visible)):has(a, button)')) return false;
  row.className = 'gone';
  for (const button of row.querySelectorAll('button')) button.ariaDisabled = 'true';
  return true;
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
