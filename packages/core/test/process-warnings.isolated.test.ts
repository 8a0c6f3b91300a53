/** The limit on warnings that go to the terminal. */
import { expect, test, vi } from 'vitest';
import { ProcessWarnings } from '../src/errors/process-warnings.ts';
import { manualClock } from './manual-clock.ts';

test('a flood becomes ten different warnings and a notice, and a later warning gets through', () => {
  using emitWarning = vi.spyOn(process, 'emitWarning').mockImplementation(() => {});
  const clock = manualClock();
  const warnings = new ProcessWarnings(clock);
  for (let at = 0; at < 1_000; at++) warnings.emit(`${at >> 2}`);
  clock.busy(600_000);
  warnings.emit('0');
  expect(emitWarning.mock.calls.map(([text]) => text)).toEqual([
    ...'0123456789',
    expect.stringContaining('omitted'),
    '0',
  ]);
});
