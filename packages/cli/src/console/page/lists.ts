/**
 * The views for groups, actors, workflows, keys, locks, jobs, the inbox and files. The page holds one page of one of them at a
 * time, and keeps loading it. The filter is in the URL and the page number in the history's state, so that Back returns to
 * both.
 */
import { perform } from './actions.ts';
import { renderEach } from './children.ts';
import { byId, element, setText } from './dom.ts';
import type { Listing } from './messages.ts';
import { renderUnasked } from './stray-clicks.ts';
import { createTable, renderTable } from './table.ts';

/** For each view, the label of its filter. */
export const filterLabels: ReadonlyMap<string, string> = new Map([
  ['groups', 'Name begins with'],
  ['actors', 'Id begins with'],
  ['workflows', 'Id begins with'],
  ['keys', 'Key begins with'],
  ['locks', 'Name begins with'],
  ['jobs', 'Queue'],
  ['inbox', 'Name'],
  ['files', 'Path begins with'],
]);

/** A list that is slow to load is loaded less often, so that an open page does not keep the cluster busy. */
const pause = { minMs: 1_000, maxMs: 10_000, perLoad: 3 };
const lateAfterMs = 3_000;
const rangeFields = ['values', 'from', 'to'];
const filterFields = ['prefix', 'state', 'status', 'definition', 'index', 'order', ...rangeFields];

export class Lists {
  readonly #filter = byId<HTMLFormElement>('filter');
  #view: string | undefined;
  #parameters = new URLSearchParams();
  /** The parameter `after` of each page from the second to the current one. */
  #trail: string[] = [];
  #next: string | undefined;
  #loading: AbortController | undefined;
  /** While a load is in progress, this marks it as late. Afterwards it begins the next one. */
  #timer: number | undefined;
  #isLate = false;
  readonly #onLateChange: () => void;

  constructor(onLateChange: () => void) {
    this.#onLateChange = onLateChange;
    this.#filter.onsubmit = (event) => {
      event.preventDefault();
      this.#restart();
    };
    byId('definition').onchange = () => {
      byId('index').replaceChildren();
      this.#restart();
    };
    byId('index').onchange = () => {
      for (const id of rangeFields) byId<HTMLInputElement>(id).value = '';
      this.#restart();
    };
    byId('order').onchange = () => this.#restart();
    byId('next').onclick = () => {
      if (this.#next !== undefined) this.#turnTo([...this.#trail, this.#next]);
    };
    byId('previous').onclick = () => this.#turnTo(this.#trail.slice(0, -1));
    byId('put').onsubmit = (event) => {
      event.preventDefault();
      const [target = '', value = ''] = ['put-key', 'put-value'].map(
        (id) => byId<HTMLInputElement>(id).value,
      );
      void perform({ name: 'put', target, value });
    };
    addEventListener('performed', () => void this.#load());
    document.addEventListener('visibilitychange', () => void this.#load());
  }

  /** Whether the tables may be out of date, because their next load has had no answer for some time. */
  get isLate(): boolean {
    return this.#isLate;
  }

  /**
   * @param view undefined while the overview is shown
   * @param parameters those of the filter, or of a link to one actor, run or job
   */
  show(view: string | undefined, parameters: URLSearchParams): void {
    this.#view = view;
    this.#filter.reset();
    for (const id of ['tables', 'list-error']) byId(id).replaceChildren();
    setText(byId('filter-label'), filterLabels.get(view ?? '') ?? '');
    for (const [id, value] of parameters)
      if (filterFields.includes(id)) byId<HTMLInputElement>(id).value = value;
    this.#parameters = parameters;
    // The form has to show the filter even if the list cannot be loaded.
    this.#renderChoice({ names: [], shown: parameters.get('definition') ?? '' });
    this.#turnTo(history.state ?? []);
  }

  #restart(): void {
    const fields = filterFields.map((id) => [id, byId<HTMLInputElement>(id).value]);
    this.#parameters = new URLSearchParams(fields.filter(([, value]) => value !== ''));
    if (this.#hash !== location.hash) history.pushState(null, '', this.#hash);
    this.#turnTo([]);
  }

  get #hash(): string {
    return `#${this.#view}${this.#parameters.size === 0 ? '' : `?${this.#parameters}`}`;
  }

  #turnTo(trail: string[]): void {
    this.#trail = trail;
    history.replaceState(trail, '');
    byId('tables').ariaBusy = 'true';
    this.#next = undefined;
    void this.#load();
  }

  async #load(): Promise<void> {
    this.#loading?.abort();
    clearTimeout(this.#timer);
    // The list of a hidden page grows old, and is late from the moment it is shown again.
    if (this.#view === undefined || document.hidden) return this.#setLate(this.#view !== undefined);
    this.#timer = setTimeout(() => this.#setLate(true), lateAfterMs);
    const startMs = performance.now();
    const loading = new AbortController();
    this.#loading = loading;
    const parameters = new URLSearchParams(this.#parameters);
    for (const after of this.#trail.slice(-1)) parameters.set('after', after);
    try {
      const response = await fetch(`list/${this.#view}?${parameters}`, { signal: loading.signal });
      if (!response.ok) throw new Error(await response.text());
      this.#receive(await response.json());
    } catch (error) {
      if (loading.signal.aborted) return;
      this.#receive({ tables: [], next: undefined, problem: `Failed: ${(error as Error).message}` });
    }
    this.#setLate(false);
    clearTimeout(this.#timer);
    const pauseMs = Math.min(pause.perLoad * (performance.now() - startMs), pause.maxMs);
    this.#timer = setTimeout(() => void this.#load(), Math.max(pause.minMs, pauseMs));
  }

  #setLate(isLate: boolean): void {
    if (isLate === this.#isLate) return;
    this.#isLate = isLate;
    this.#onLateChange();
  }

  /** The server chooses the first definition, and the page then stays with it. */
  #renderChoice({ names, shown, indexes = [] }: NonNullable<Listing['definitions']>): void {
    renderOptions(
      'definition',
      names.map((name) => ({ key: name, label: name })),
      shown,
    );
    const index = this.#parameters.get('index') ?? '';
    renderOptions('index', [{ key: '', label: 'none' }, ...indexes], index);
    setText(byId('fields'), indexes.find(({ key }) => key === index)?.fields?.join(', ') ?? '');
    if (shown === '' || this.#parameters.get('definition') === shown) return;
    this.#parameters.set('definition', shown);
    history.replaceState(this.#trail, '', this.#hash);
  }

  /** The answer to a new filter or page keeps none of the rows before it. */
  #receive(listing: Listing): void {
    if (byId('tables').ariaBusy === 'true') byId('tables').replaceChildren();
    renderUnasked(() => this.#render(listing));
  }

  #render({ tables, next, definitions, problem = '' }: Listing): void {
    if (definitions !== undefined) this.#renderChoice(definitions);
    this.#next = next;
    byId('tables').ariaBusy = null;
    renderEach(byId('tables'), tables, {
      keyOf: ({ key, columns }) => key ?? columns[0]?.name ?? '',
      create: createTable,
      update: renderTable,
    });
    setText(byId('list-error'), problem);
    setText(byId('page-number'), `Page ${this.#trail.length + 1}`);
    byId('previous').ariaDisabled = `${this.#trail.length === 0}`;
    byId('next').ariaDisabled = `${next === undefined}`;
  }
}

/** What the URL has chosen is among the options, even if it does not exist. */
function renderOptions(id: string, choices: readonly { key: string; label: string }[], chosen: string): void {
  const select = byId<HTMLSelectElement>(id);
  const isListed = chosen === '' || choices.some(({ key }) => key === chosen);
  renderEach(select, isListed ? choices : [...choices, { key: chosen, label: chosen }], {
    keyOf: ({ key }) => key,
    create: () => element('option'),
    update(option, { key, label }) {
      option.setAttribute('value', key);
      setText(option, label);
    },
  });
  // Setting it again would disturb a menu that is open.
  if (select.value !== chosen) select.value = chosen;
}
