// @module-tag slow
/** In a checkout both names of a package lead to the same modules, so their classes and registries exist once. */
import { expect, test } from 'vitest';
import { root } from '../build/workspace.js';
import { App } from './app.ts';

test('`quorate` and `@quorate/*` are the same modules', async () => {
  const source = `
    console.log((await import('quorate')) === (await import('@quorate/consensus')));
    console.log((await import('quorate/services')) === (await import('@quorate/services')));`;
  expect(await new App(root).node('--input-type=module', '--eval', source)).toEqual(['true', 'true']);
});

test('a module that is imported by its path is the one in the bundle', async () => {
  const source = `
    import { SortedMap } from './packages/consensus/dist/replication/state/sorted-map.js';
    console.log(SortedMap === (await import('quorate')).SortedMap);`;
  expect(await new App(root).node('--input-type=module', '--eval', source)).toEqual(['true']);
});
