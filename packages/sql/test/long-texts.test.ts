import { expect, test } from 'vitest';
import { LongTexts } from '../src/side/long-texts.ts';

test('a replica remembers the latest 128 long texts', () => {
  const texts = new LongTexts();
  for (let at = 0; at <= 128; at++) texts.add(`select ${at}`);
  expect([0, 1, 128].map((at) => texts.take(`select ${at}`))).toEqual([false, true, true]);
});
