// @module-tag slow
/** What the built entries weigh and load. */
import { resolve } from 'node:path';
import { gzipSync } from 'node:zlib';
import { build } from 'esbuild';
import { expect, test } from 'vitest';

const root = resolve(import.meta.dirname, '../../../..');
const bundle = (contents: string, platform: 'browser' | 'node') =>
  build({
    stdin: { contents, resolveDir: root },
    absWorkingDir: root,
    platform,
    format: 'esm',
    bundle: true,
    minify: platform === 'browser',
    metafile: true,
    write: false,
    logLevel: 'silent',
    external: platform === 'node' ? ['esbuild', 'pg', '@grpc/grpc-js', 'protobufjs'] : [],
  });

test('the client has at most 4 kB with gzip, and imports only its own files', async () => {
  const { outputFiles, metafile } = await bundle("export * from 'quorate/browser'", 'browser');
  const code = outputFiles[0]?.text ?? '';
  console.log(`the client has ${gzipSync(code).length} bytes with gzip`);
  expect(gzipSync(code).length).toBeLessThanOrEqual(4_000);
  expect(Object.keys(metafile.inputs).filter((file) => !file.includes('/dist/browser/'))).toEqual([
    '<stdin>',
  ]);
  expect(code).not.toMatch(/(?<!\.)\b(Buffer|process|require)\b/);
});

test('no other entry for apps leads to the code of these two', async () => {
  const entries = ['', '/services', '/embed', '/sql', '/keyv', '/session', '/core'];
  const { metafile, outputFiles } = await bundle(
    entries.map((entry, at) => `export * as entry${at} from 'quorate${entry}';`).join(''),
    'node',
  );
  const files = Object.keys(metafile.inputs);
  expect(files).toContain('packages/web/dist/embed/embed.js');
  expect(files.filter((file) => /web\/dist\/(http|browser)\//.test(file))).toEqual([]);
  // The build could also have moved their code into a shared bundle.
  expect(outputFiles[0]?.text.match(/x-accel-buffering|mayHaveTakenEffect = false/)).toBeNull();
});
