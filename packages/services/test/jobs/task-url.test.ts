import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect, test } from 'vitest';
import { taskUrl } from '../../src/jobs/task.ts';

test('taskUrl gives the URL that new URL gives, so that jobs store the same path', () => {
  expect(taskUrl('../mail.ts', import.meta.url)).toEqual(new URL('../mail.ts', import.meta.url));
  expect(taskUrl('./mail.js', 'file:///app/.quorate/room.js?build=1').href).toBe(
    'file:///app/.quorate/mail.js',
  );
});

test('the base may be a path, whose characters have no special meaning', () => {
  const folder = resolve('/my #1 app?/100%');
  expect(taskUrl('./mail.js', resolve(folder, 'room.js')).href).toBe(
    pathToFileURL(resolve(folder, 'mail.js')).href,
  );
});

test.each([undefined, '', 'room.js', './room.js', 'node:fs', {}])('the base %j is rejected', (base) => {
  expect(() => taskUrl('./mail.js', base as string)).toThrow(
    expect.objectContaining({ code: 'ERR_OPTION_INVALID', message: expect.stringContaining('__filename') }),
  );
});

test.each([undefined, '', 'file://[', {}])('the path %j is rejected', (path) => {
  expect(() => taskUrl(path as string, import.meta.url)).toThrow(
    expect.objectContaining({ code: 'ERR_OPTION_INVALID', message: expect.stringContaining('./mail.js') }),
  );
});
