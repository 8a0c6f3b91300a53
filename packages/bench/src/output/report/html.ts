/**
 * HTML in which interpolated strings are always text, never markup.
 *
 * Node names, option values and command lines come from outside. They get into the page only through {@link html},
 * which escapes every string. Markup has a type of its own, {@link Html}.
 */

import { wordsOf } from '../../platform/words.ts';

declare const markup: unique symbol;

/** Markup made by {@link html}. */
export interface Html {
  readonly [markup]: true;
  readonly text: string;
}

type Interpolated = string | number | Html | readonly Html[];

const entities: Readonly<Record<string, string>> = {
  '&': '&amp;',
  '<': '&lt;',
  '>': '&gt;',
  '"': '&quot;',
  "'": '&#39;',
};

function escapeText(text: string): string {
  return text.replaceAll(/[&<>"']/g, (character) => entities[character] ?? character);
}

/** Declares a text to be markup. For the report's own assets only. */
export function trustedMarkup(text: string): Html {
  return { text } as Html;
}

function markupOf(value: Interpolated): string {
  if (typeof value === 'string') return escapeText(value);
  if (typeof value === 'number') return String(value);
  if (Array.isArray(value)) return value.map(({ text }: Html) => text).join('');
  return (value as Html).text;
}

export function html(fixed: TemplateStringsArray, ...values: readonly Interpolated[]): Html {
  const parts = values.map((value, at) => `${markupOf(value)}${fixed[at + 1] ?? ''}`);
  return trustedMarkup(`${fixed[0] ?? ''}${parts.join('')}`);
}

/**
 * Text that a browser breaks only between words: not at a hyphen, and not between a number and its unit. A path or a
 * list that is wider than the page is broken after a slash or a comma.
 */
export function wholeWords(text: string): Html[] {
  return wordsOf(text).map((spaced) => {
    const word = spaced.trimStart();
    if (!/[-/, ]./.test(word)) return html`${spaced}`;
    const parts = word.split(/(?<=\/)|(?<=,)(?!\d{3}\b)/);
    return html`${spaced.slice(0, -word.length)}${parts.length === 1 ? together(word) : together(parts.map(together))}`;
  });
}

/** Stays on one line, unless it is wider than a whole one. */
export function together(content: Interpolated): Html {
  return html`<span class="word">${content}</span>`;
}

/** JSON for the inside of a `script` element, which it can neither end nor turn into a comment. */
export function jsonForScript(value: unknown): Html {
  const json = JSON.stringify(value).replaceAll(
    /[<>&\u2028\u2029]/g,
    (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`,
  );
  return trustedMarkup(json);
}
