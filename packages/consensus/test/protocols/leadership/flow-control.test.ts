/** How much may be under way to one peer. */
import { expect, test } from 'vitest';
import { isWindowOpen } from '../../../src/protocols/leadership/flow-control.ts';

test.each([
  { messages: 0, bytes: 0, isOpen: true },
  { messages: 1, bytes: 99, isOpen: true },
  { messages: 2, bytes: 0, isOpen: false },
  { messages: 1, bytes: 100, isOpen: false },
])('with $messages messages of 2 and $bytes bytes of 100 under way, one more may go: $isOpen', (given) => {
  expect(isWindowOpen(given, { messagesMax: 2, bytesMax: 100 })).toBe(given.isOpen);
});
