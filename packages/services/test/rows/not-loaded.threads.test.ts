import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';

/** The built code that these modules load by their static imports. */
function codeOf(...paths: string[]): string {
  const urls = new Set(paths.map((path) => new URL(`../../../${path}.js`, import.meta.url).href));
  let code = '';
  for (const url of urls) {
    const text = readFileSync(new URL(url), 'utf8');
    for (const [, path = ''] of text.matchAll(/^(?:import|export) (?:.* from )?["'](\.[^"']+)["'];/gm))
      urls.add(new URL(path, url).href);
    code += text;
  }
  return code;
}

test('an app without rows loads none of their code', () => {
  const marks = ['actor_states', 'connectionsDefault', 'RoundQueue', 'namesOfLog'];
  // Nor does one whose definitions have no table load what keeps tables and views.
  const tableMarks = ['keep_view_1', 'ColumnRules'];
  const marksIn = (code: string) => marks.filter((mark) => code.includes(mark));
  expect(
    marksIn(codeOf('cluster/dist/index', 'services/dist/index', 'cluster/dist/store/node/store-actor')),
  ).toEqual([]);
  expect(
    marksIn(
      codeOf(
        'cluster/dist/store/rows/node-rows',
        'services/dist/actors/rows/home',
        'cluster/dist/hosts/store/row-catalog',
      ),
    ),
  ).toEqual(marks);
  const hasTableMark = (...paths: string[]) => tableMarks.map((mark) => codeOf(...paths).includes(mark));
  expect(
    hasTableMark(
      'services/dist/index',
      'cluster/dist/store/rows/node-rows',
      'services/dist/actors/rows/home',
    ),
  ).not.toContain(true);
  expect(hasTableMark('services/dist/actors/caller/table-keeper')).not.toContain(false);
});
