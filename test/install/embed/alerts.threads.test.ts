// @module-tag slow
/** The shipped alerts find their series in the metrics of an embedded app. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { root } from '../../../build/workspace.js';
import { Releases } from './releases.ts';
import { emptyApp } from './room-app.ts';

/** These have samples only while something is wrong, or for members with addresses. */
const occasional = [
  'quorate_clock_skew_seconds',
  'quorate_entries_behind',
  'quorate_node_certificate_expiring',
  'quorate_quorum_round_trip_seconds',
];

test('the metrics have every series that the rules name, and follow an outage', async () => {
  const rules = readFileSync(join(root, 'deploy/prometheus/alerts.yaml'), 'utf8');
  const series = [...new Set(rules.match(/\bquorate_\w+/g))].sort();
  expect(series).toContain('quorate_available');
  const kinds = { actors: ['ticket'], workflows: ['order'] };
  const storage = { directory: join(emptyApp().folder, 'data') };
  const server = await new Releases({ nodes: 1, storage }).deploy(kinds).start(kinds);
  const text = await server.run<string>(`
    await app.workflows.order.at('a', patient).start();
    await app.jobs.enqueue(new URL('file://' + process.cwd() + '/actors/ticket.mjs'), null, { queue: 'mail', delayMs: 60_000 });
    return app.cluster.prometheus(patient);`);
  const lacking = (line: (name: string) => string) =>
    series.filter((name) => !new RegExp(line(name), 'm').test(text));
  expect(lacking((name) => `^# TYPE ${name} `)).toEqual([]);
  expect(lacking((name) => `^${name}[ {]`)).toEqual(occasional);
  const verdicts = /^quorate_(available|healthy|ready) .*/gm;
  expect(text.match(verdicts)).toEqual(['quorate_available 1', 'quorate_healthy 1', 'quorate_ready 1']);

  const later = await server.run<string>(
    `await app.cluster.faults.kill('a'); return app.cluster.prometheus();`,
  );
  expect(later.match(verdicts)).toEqual(['quorate_available 0', 'quorate_healthy 0', 'quorate_ready 0']);
});
