/** Text from files, keys and names, made safe for a terminal. */

/**
 * Writes control characters, line ends among them, and those that change the direction of text as `\uXXXX`. A line of
 * JSON keeps its meaning.
 */
export function printable(text: string): string {
  return text.replaceAll(
    /[\p{Cc}\p{Bidi_Control}]/gu,
    (char) => `\\u${char.charCodeAt(0).toString(16).padStart(4, '0')}`,
  );
}

/** As {@link printable}, but keeps the line feeds. */
export function printableLines(text: string): string {
  return text.split('\n').map(printable).join('\n');
}
