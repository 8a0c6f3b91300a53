import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { timeoutsFor } from '../../../src/conditions/latency/delayed-links.ts';
import { readLatency } from '../../../src/conditions/latency/read-latency.ts';
import { temporaryDirectory } from '../../start-bench.ts';

const matrix = [
  [0, 10, 40.5],
  [12, 0, 35],
  [40, 35, 0],
];
const clean = '0,10,40.5\n12,0,35\n40,35,0\n';

function fromFile(content: string | Buffer) {
  const file = join(temporaryDirectory(), 'regions.csv');
  writeFileSync(file, content);
  return readLatency('--latency', file);
}

test.each([
  ['20ms', 20],
  ['0.5ms', 0.5],
  ['1s', 1_000],
  ['0', 0],
  ['0,10,40.5;12,0,35;40,35,0', matrix],
  ['0 10ms 40.5; 12 0 35; 40 35 0;', matrix],
])('--latency %s', (text, delay) => {
  expect(readLatency('--latency', text)).toEqual(delay);
});

test.each([
  ['nothing else', clean],
  ['a byte order mark, CRLF and blank lines', `\uFEFF\r\n${clean.replaceAll('\n', '\r\n\r\n')}`],
  ['tabs', clean.replaceAll(',', '\t')],
  ['semicolons and decimal commas', clean.replaceAll(',', ';').replace('.', ',')],
  ['a line that names the separator', `sep=,\n${clean}`],
  ['quotes, and empty rows and columns', ',,,,\n,"0","10","40,5",\n,12,0,35,\n,40,35,0,'],
  ['spaces, units and a comment', '# one way\n  -  10 ms  40.5 ms\n12ms - 35\n40 0.035s -'],
  ['the names of regions', ',"Paris, FR",us-1,eu\n"Paris, FR",,10,40.5\nus-1,12,,35\neu,40,35,'],
  ['the names of nodes in another order', 'from,b,a,c\nb,0,12,35\na,10,0,40.5\nc,35,40,0'],
])('a matrix file with %s is read', (_, content) => {
  expect(fromFile(content)).toEqual(matrix);
});

test.each([
  ['', 'has 0 rows of delays'],
  ['Delays\n,a,b\na,0,1\nb,1,0', 'has a title in line 1'],
  [',a,b\na,0,1\nb,1,0\nTotal,1,1', 'has a row too many in line 4'],
  ['0,1\n\n1,0,2', 'is not square: it has 2 rows, but line 3 has 3 columns'],
  ['0,-1\n1,0', 'has "-1" in line 1, column 2; allowed: milliseconds from 0 to 1000'],
  ['0,1\n,0', 'has "" in line 2, column 1'],
  ['0;1,000\n1;0', 'has "1,000" in line 1'],
  ['0,1\n1,5', 'the delay from a node to itself must be 0'],
  [',x,y\ny,0,1\nx,2,0', 'names its columns x, y, but its rows y, x'],
])('the matrix %j is rejected: %s', (content, why) => {
  expect(() => fromFile(content)).toThrow(why);
});

test('a matrix file in UTF-16 is rejected with the cure', () => {
  expect(() => fromFile(Buffer.from(clean, 'utf16le'))).toThrow('save it as UTF-8');
});

test.each(['20', '2s', '-1ms', '', 'absent.csv'])('%j is rejected with what is allowed', (text) => {
  expect(() => readLatency('--latency', text)).toThrow(/--latency.*allowed: a delay from 0ms to 1s/);
});

test('timeouts grow until a heartbeat outlasts the longest round trip', () => {
  const doubled = { electionTimeoutMs: [1_000, 2_000], heartbeatMs: 200 };
  expect(timeoutsFor({ linkDelayMs: matrix }, 3)).toEqual({
    electionTimeoutMs: [500, 1_000],
    heartbeatMs: 100,
  });
  expect(timeoutsFor({ linkDelayMs: 50 }, 3)).toEqual(doubled);
  expect(timeoutsFor({ linkDelayMs: 40, jitterMs: 10 }, 3)).toEqual(doubled);
});
