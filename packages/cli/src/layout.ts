/** Text for a terminal of 80 columns. Nothing is cut off, and what came from a disk or a peer cannot steer the terminal. */
import { printable } from '@quorate/core';

export const columns = 80;

/** Breaks at spaces, and within a word only if it is longer than a line. @param head stands before the first line */
export function wrapped(text: string, head = ''): string[] {
  const room = columns - head.length;
  const lines = printable(text).match(new RegExp(`\\S.{0,${room - 1}}(?= |$)|\\S.{${room - 1}}`, 'gu')) ?? [
    '',
  ];
  return lines.map((line, at) => ((at === 0 ? head : ' '.repeat(head.length)) + line).trimEnd());
}

export function field(name: string, value: string): string[] {
  return wrapped(value, name.padEnd(11));
}

/** The first column is text, and stands on a line of its own where it is too long. The others are aligned right. */
export function table(rows: readonly (readonly (string | number)[])[]): string[] {
  const cells = rows.map((row) => row.map((cell) => printable(String(cell))));
  const widths = (cells[0] ?? []).map((_, at) =>
    cells.reduce((most, row) => Math.max(most, row[at]?.length ?? 0), 0),
  );
  const [labelWidth = 0, ...otherWidths] = widths;
  const room = Math.max(
    0,
    Math.min(labelWidth, columns - 2 - otherWidths.reduce((sum, width) => sum + width + 2, 0)),
  );
  return cells.flatMap(([label = '', ...others]) => {
    const rest = others.map((cell, at) => cell.padStart((otherWidths[at] ?? 0) + 2)).join('');
    const fits = label.length <= room;
    const line = `  ${(fits ? label : '').padEnd(room)}${rest}`;
    return [
      ...(fits ? [] : wrapped(label, '  ')),
      ...(line.length <= columns ? [line] : wrapped(line, '    ')),
    ];
  });
}

export function bytesText(bytes: number): string {
  const units = ['B', 'KiB', 'MiB', 'GiB', 'TiB'];
  const power = Math.min(Math.floor(Math.log2(Math.max(bytes, 1)) / 10), units.length - 1);
  return `${(bytes / 1024 ** power).toFixed(power === 0 ? 0 : 1)} ${units[power]}`;
}

export function counted(count: number, thing: string): string {
  return `${count} ${thing}${count === 1 ? '' : 's'}`;
}
