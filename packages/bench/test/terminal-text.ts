/** What the tests ask of printed text. */

/** The lines of more than 80 columns. A single word, such as a long path, cannot be broken and does not count. */
export function wideLines(text: string): string[] {
  return text.split('\n').filter((line) => line.length > 80 && line.includes(' '));
}

/** The text with its indented lines joined to those before them, wherever they were broken. */
export function unwrapped(text: string): string {
  return text.replaceAll(/\n +|\n(?=\S{79})/g, ' ');
}

/** The rows of printed tables as figures by their heads. Tables that repeat the same rows are read as one. */
export function rowsOf(text: string): Record<string, string>[] {
  const rows: Record<string, string>[] = [];
  for (const [, head = '', body = ''] of text.matchAll(/┐\n(.*?)\n├.*?┤\n(.*?)\n└/gs)) {
    const heads = joinedCells(head.split('\n'));
    for (const [at, row] of body.split(/\n(?=│ \S)/).entries()) {
      const cells = joinedCells(row.split('\n'));
      rows[at] = {
        ...rows[at],
        ...Object.fromEntries(heads.map((name, column) => [name, cells[column] ?? ''])),
      };
    }
  }
  return rows;
}

function joinedCells(lines: readonly string[]): string[] {
  const cells = lines.map((line) => line.split('│').slice(1, -1));
  return (cells[0] ?? []).map((_, column) =>
    cells
      .map((line) => line[column])
      .join(' ')
      .replaceAll(/ +/g, ' ')
      .trim(),
  );
}
