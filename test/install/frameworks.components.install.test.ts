/** The components of the guide on browsers, built by Vite, in front of its example. Needs the npm registry and Chromium. */
import { beforeAll, expect, test } from 'vitest';
import { serveExample, useBrowser } from '../../examples/browse-example.ts';
import type { App } from './app.ts';
import { filesWith } from './frameworks/published.ts';
import { patiently, Server } from './frameworks/server.ts';
import { npmInstall, Workshop } from './frameworks/workshop.ts';
import { blockIn } from './page-files.ts';

const guide = 'docs/guides/http.md';
const packages = [
  ...['vite@8', 'zod@4', 'typescript@5', '@types/node@24'],
  ...['react@19', 'react-dom@19', '@types/react@19'],
  ...['svelte@5', '@sveltejs/vite-plugin-svelte@7', 'vue@3', '@vitejs/plugin-vue@6'],
];
const files = {
  'package.json': { private: true, type: 'module' },
  'room.tsx': blockIn(guide, 'tsx'),
  'room.svelte': blockIn(guide, 'svelte'),
  'room.vue': blockIn(guide, 'vue'),
  'tsconfig.json': {
    compilerOptions: {
      strict: true,
      skipLibCheck: true,
      noEmit: true,
      allowImportingTsExtensions: true,
      target: 'esnext',
      module: 'nodenext',
      jsx: 'react-jsx',
    },
    files: ['room.tsx'],
  },
  'vite.config.js': `
    import { svelte } from '@sveltejs/vite-plugin-svelte';
    import vue from '@vitejs/plugin-vue';
    export default { plugins: [svelte(), vue()], preview: { proxy: { '/api': process.env.ORIGIN } } };`,
  'index.html': `
    <!doctype html>
    <div id="react"></div><div id="svelte"></div><div id="vue"></div>
    <script type="module">
      import { createElement } from 'react';
      import { createRoot } from 'react-dom/client';
      import { mount } from 'svelte';
      import { createApp } from 'vue';
      import InSvelte from './room.svelte';
      import InReact from './room.tsx';
      import InVue from './room.vue';
      document.cookie = 'token=token-of-ada';
      createRoot(document.querySelector('#react')).render(createElement(InReact, { id: 'lobby' }));
      mount(InSvelte, { target: document.querySelector('#svelte') });
      createApp(InVue).mount('#vue');
    </script>`,
};

const workshop = new Workshop();
const visit = useBrowser();
let app: App;

beforeAll(async () => {
  app = workshop.app('components');
  await app.run('tar', '-xzf', workshop.tarball, '--strip-components=3', 'package/examples/http');
  for (const [name, content] of Object.entries(files)) app.write(name, content);
  await app.run('npm', ...npmInstall, workshop.tarball, ...packages);
  await app.run('npm', 'exec', '--no', '--call', 'tsc && vite build');
});

test('React, Svelte and Vue show each line, a rejection and the loss of the server', async () => {
  const origin = await serveExample('http', workshop.data().DATA_DIRECTORY);
  const server = await Server.start(app, 'vite preview --host $HOST --port $PORT', { ORIGIN: origin.url });
  const page = await visit(server.url);
  async function allShow(...texts: string[]): Promise<void> {
    for (const name of ['react', 'svelte', 'vue'])
      await expect
        .poll(() => page.locator(`#${name} p:not([role=alert])`).allTextContents(), patiently)
        .toEqual(texts);
  }
  async function post(text: string): Promise<void> {
    await page.getByLabel('Message').fill(text);
    await page.keyboard.press('Enter');
  }

  await allShow('live');
  await post('<b>One</b>');
  await allShow('live', 'ada: <b>One</b>');
  await post('Two');
  await allShow('live', 'ada: <b>One</b>', 'ada: Two');
  await post('x'.repeat(1_001));
  await expect.poll(() => page.getByRole('alert').textContent(), patiently).not.toBe('');
  await origin.end('SIGKILL');
  await allShow('connecting', 'ada: <b>One</b>', 'ada: Two');
  expect(filesWith(`${app.folder}/dist`, 'isModerator')).toEqual([]);
});
