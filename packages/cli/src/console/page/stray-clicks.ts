/** Ignores a click on a button or link that has only just taken the place of another, which the user was aiming at. */
import { showOutcome } from './outcome.ts';

/** Longer than people need to notice a change, and shorter than the time between two loads of a list. */
const reactionMs = 700;
const controls = 'main :is(a, button[data-action])';
const arrivalsMs = new WeakMap<Element, number>();

function places() {
  return Array.from(document.querySelectorAll<HTMLElement>(controls), (control) => ({
    control,
    purpose: control.dataset['action'] ?? control.getAttribute('href'),
    box: control.getBoundingClientRect(),
  }));
}

/** For a change of the page that the user has not asked for. */
export function renderUnasked(render: () => void): void {
  const before = places();
  render();
  for (const { control, purpose, box } of places())
    if (before.some((earlier) => earlier.purpose !== purpose && overlap(earlier.box, box)))
      arrivalsMs.set(control, performance.now());
}

function overlap(one: DOMRect, other: DOMRect): boolean {
  return one.left < other.right && other.left < one.right && one.top < other.bottom && other.top < one.bottom;
}

export function ignoreStrayClick(event: MouseEvent): void {
  const control = (event.target as Element).closest(controls);
  // A key counts no clicks. It acts on the focus, which stays with its item.
  if (control === null || event.detail === 0) return;
  const isDouble = event.detail > 1;
  if (!isDouble && performance.now() - (arrivalsMs.get(control) ?? -reactionMs) >= reactionMs) return;
  event.preventDefault();
  event.stopPropagation();
  if (!isDouble)
    showOutcome('warn', 'The page has just changed under the pointer, so the click was ignored.');
}
