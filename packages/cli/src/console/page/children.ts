/** Updates the children of an element in place, so that the focus, a selection and a click in progress survive. */

export interface Rendering<Item, Child> {
  /** What identifies an item. Items with the same key are told apart by their order. */
  readonly keyOf: (item: Item, at: number) => string | number;
  readonly create: () => Child;
  readonly update: (child: Child, item: Item, at: number) => void;
  /** Decides whether a child keeps its place although its item is gone. */
  readonly stays?: (child: Child) => boolean;
}

const keys = new WeakMap<Element, string>();

/** For the parts of one item, such as its cells. */
export const byPosition = (_: unknown, at: number): number => at;

/** Gives each item a child, which never stands for another item. */
export function renderEach<Item, Child extends HTMLElement>(
  parent: HTMLElement,
  items: readonly Item[],
  { keyOf, create, update, stays }: Rendering<Item, Child>,
): void {
  const counts = new Map<string | number, number>();
  const wanted = new Map(
    items.map((item, at) => {
      const key = keyOf(item, at);
      const count = (counts.get(key) ?? 0) + 1;
      counts.set(key, count);
      return [`${count} ${key}`, { item, at }];
    }),
  );
  const isGone = (child: Element): boolean => !wanted.has(keys.get(child) ?? '');
  const children = new Map(Array.from(parent.children, (child) => [keys.get(child), child as Child]));
  const focused = document.activeElement;
  for (const child of children.values()) if (isGone(child) && !stays?.(child)) child.remove();

  let next = parent.firstElementChild;
  for (const [key, { item, at }] of wanted) {
    const child = children.get(key) ?? create();
    keys.set(child, key);
    while (next !== null && isGone(next)) next = next.nextElementSibling;
    if (child === next) next = child.nextElementSibling;
    else parent.insertBefore(child, next);
    update(child, item, at);
  }
  // An element loses the focus when it is moved.
  if (focused instanceof HTMLElement && focused !== document.activeElement)
    focused.focus({ preventScroll: true });
}
