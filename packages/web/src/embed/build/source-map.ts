/**
 * Keeps a source map valid after text was inserted into lines of its script. In the format of ECMA-426, `;` separates the
 * lines and `,` their segments, and the first number of a segment is its column, relative to that of the former segment.
 */

export interface Insertion {
  /** In the script as it was. What begins exactly here keeps its column. */
  readonly offset: number;
  readonly length: number;
}

const digits = 'ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/';
/** A number has five bits in each digit, the lowest first. The sixth bit says that another digit follows. */
const firstNumber = /^[g-z0-9+/]*[A-Za-f]/;

/** @param script as it was @param insertions in ascending order */
export function withInsertions(map: string, script: string, insertions: readonly Insertion[]): string {
  const parsed: { mappings: string } = JSON.parse(map);
  const starts = [
    0,
    ...Array.from(script.matchAll(/\r\n|[\r\n\u2028\u2029]/g), (end) => end.index + end[0].length),
  ];
  let next = 0;
  /** Consumes the insertions before the offset, and returns their length. */
  function insertedBefore(offset: number): number {
    let length = 0;
    for (let one = insertions[next]; one !== undefined && one.offset < offset; one = insertions[++next])
      length += one.length;
    return length;
  }
  const lines = parsed.mappings.split(';').map((line, at) => {
    let offset = starts[at] ?? script.length;
    insertedBefore(offset);
    const segments = line.split(',').map((segment) =>
      segment.replace(firstNumber, (number) => {
        const columns = decode(number);
        offset += columns;
        return encode(columns + insertedBefore(offset));
      }),
    );
    return segments.join();
  });
  return JSON.stringify({ ...parsed, mappings: lines.join(';') });
}

/** The lowest bit is the sign, which is never set here, because esbuild writes the segments of a line in order. */
function decode(number: string): number {
  return [...number].reduceRight((value, digit) => value * 32 + (digits.indexOf(digit) % 32), 0) / 2;
}

function encode(value: number): string {
  let [number, rest] = ['', value * 2];
  for (; rest >= 32; rest = Math.floor(rest / 32)) number += digits.charAt(32 + (rest % 32));
  return number + digits.charAt(rest);
}
