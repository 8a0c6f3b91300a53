// @module-tag slow
// @module-tag nightly
/** The photo store, as its page uses it. */
import { spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import jpeg from 'jpeg-js';
import { PNG } from 'pngjs';
import { expect, onTestFinished, test } from 'vitest';
import { temporaryDirectory } from '../run-example.ts';

const main = fileURLToPath(new URL('../dist/photos/main.js', import.meta.url));

test('it takes photos and likes while its leader dies and a node joins', { timeout: 120_000 }, async () => {
  const app = spawn(process.execPath, [main, temporaryDirectory(), '0'], {
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  onTestFinished(() => void app.kill('SIGKILL'));
  const [origin] = await once(createInterface(app.stdout), 'line');
  const call = (method: string, path: string, body?: Buffer) =>
    fetch(origin + path, { method, body: body ?? null });
  const json = async <T>(...request: Parameters<typeof call>) => (await (await call(...request)).json()) as T;
  const bytes = async (path: string) => Buffer.from(await (await call('GET', path)).arrayBuffer());
  const nodes = () => json<{ name: string; role: string }[]>('GET', '/nodes');

  const noise = Object.assign(new PNG({ width: 800, height: 400 }), { data: randomBytes(4 * 800 * 400) });
  const photo = PNG.sync.write(noise);
  const first = await json<string>('PUT', '/photos?title=first', photo);
  expect(jpeg.decode(await bytes(`/thumbnails/${first}`))).toMatchObject({ width: 400, height: 200 });

  const small = jpeg.encode({ width: 80, height: 60, data: noise.data }).data;
  const leader = (await nodes()).find(({ role }) => role === 'leader')?.name;
  const visitors = ['ann', 'bob', 'ann', 'cy', 'bob'];
  await Promise.all([
    call('PUT', '/photos?title=second', small),
    call('DELETE', `/nodes/${leader}`).then(() => call('PUT', '/nodes')),
    ...visitors.map((visitor) => call('PUT', `/likes/${first}/${visitor}`)),
  ]);
  expect(await nodes()).toHaveLength(5);
  expect(await nodes()).toContainEqual({ name: leader, role: 'down' });
  expect((await call('PUT', '/photos?title=text', Buffer.from('no image'))).status).toBe(415);
  expect(await json('GET', '/photos')).toMatchObject([
    { title: 'second', likes: 0 },
    { title: 'first', likes: 3 },
  ]);
  expect((await bytes(`/originals/${first}`)).equals(photo)).toBe(true);

  const transparent = PNG.sync.write(new PNG({ width: 8, height: 8 }));
  const cutInTwo = encodeURIComponent(`${'a'.repeat(99)}😀`);
  const third = await json<string>('PUT', `/photos?title=${cutInTwo}`, transparent);
  expect(Math.min(...jpeg.decode(await bytes(`/thumbnails/${third}`)).data)).toBeGreaterThan(250);

  app.kill('SIGTERM');
  expect(await once(app, 'exit')).toEqual([0, null]);
});
