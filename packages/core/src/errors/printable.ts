/** Text from files, keys and names, made safe for a terminal. */

/**
 * Escapes control characters, including line breaks, and bidirectional text controls as `\uXXXX`. A line of JSON keeps
 * its meaning.
 */
export function printable(text: string): string {
  return text.replaceAll(
    /[\p{Cc}\p{Bidi_Control}]/gu,
    (char) => `\\u${char.charCodeAt(0).toString(16).padStart(4, '0')}`,
  );
}

/** Like {@link printable}, but keeps line feeds. */
export function printableLines(text: string): string {
  return text.split('\n').map(printable).join('\n');
}
