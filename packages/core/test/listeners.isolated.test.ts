/** Listeners are called in order, can be removed, and cannot disturb the others. */
import { expect, test, vi } from 'vitest';
import { Listeners } from '../src/async/listeners.ts';
import { uncaughtErrors } from './uncaught-errors.ts';

test('each listener gets its events until it is removed', () => {
  const listeners = new Listeners<{ up: string; down: string }>();
  const heard: string[] = [];
  const off = listeners.on('up', (event) => heard.push(`first ${event}`));
  listeners.on('up', (event) => heard.push(`second ${event}`));
  listeners.on('down', (event) => heard.push(event));
  listeners.emit('up', 'a');
  off();
  listeners.emit('up', 'b');
  expect(heard).toEqual(['first a', 'second a', 'second b']);
});

test('one that throws disturbs nobody else, and its error is not swallowed', async () => {
  const uncaught = uncaughtErrors();
  const listeners = new Listeners<{ up: number }>();
  const heard: number[] = [];
  listeners.on('up', () => {
    throw new Error('in a listener');
  });
  listeners.on('up', (event) => heard.push(event));
  listeners.emit('up', 1);
  expect(heard).toEqual([1]);
  await vi.waitFor(() => expect(uncaught).toMatchObject([{ message: 'in a listener' }]));
});
