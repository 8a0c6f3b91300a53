/** Builds and updates elements. Strings only ever become text nodes, so no data can turn into markup. */

export function element<Tag extends keyof HTMLElementTagNameMap>(
  tag: Tag,
  className = '',
  ...children: readonly (Node | string)[]
): HTMLElementTagNameMap[Tag] {
  const created = document.createElement(tag);
  if (className !== '') created.className = className;
  created.append(...children);
  return created;
}

export function byId<Element extends HTMLElement = HTMLElement>(id: string): Element {
  return document.getElementById(id) as Element;
}

/** Escapes the characters that reorder text, with which one key could pass for another. */
export function inWrittenOrder(text: string): string {
  return text.replace(/\p{Bidi_Control}/gu, (mark) => `\\u{${mark.charCodeAt(0).toString(16)}}`);
}

/** Leaves unchanged text alone, so that a selection survives and a screen reader does not repeat it. */
export function setText(target: Element, text: string): void {
  const shown = inWrittenOrder(text);
  if (target.textContent !== shown) target.textContent = shown;
}

export function whole(number: number | null | undefined): string {
  return typeof number === 'number' ? Math.round(number).toLocaleString('en-US') : '–';
}

export function duration(ms: number | null | undefined): string {
  if (typeof ms !== 'number') return '–';
  return `${ms < 10 ? ms.toFixed(1) : whole(ms)} ms`;
}

/** In UTC, like the times in the lists. */
export function timeOfDay(atMs: number): string {
  return new Date(atMs).toISOString().slice(11, 19);
}
