/** Checks that a framework sends no code of an actor, a task or a step to a browser. */
import { readdirSync, readFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { expect } from 'vitest';
import type { App } from '../app.ts';
import type { Server } from './server.ts';
import type { Framework } from './table.ts';

/** Strings of the guide's actor, of its task, and of the step below. A minifier keeps them. */
const serverTexts = ['fell quiet', 'Notice: ', 'Charged '];

const order = `
  import { defineWorkflow } from 'quorate/services';
  export default defineWorkflow({
    steps: { charge: (_, cents: number) => 'Charged ' + cents },
    run: ({ steps }, cents: number) => steps.charge(cents),
  });`;

/** Adds a workflow and a page, because Next.js publishes an asset only if a page imports the module that names it. */
export function writePage(app: App, { page, usesSrc }: Framework): void {
  if (page === undefined) return;
  app.write(`${usesSrc ? 'src/' : ''}actors/order.ts`, order);
  for (const [name, content] of Object.entries(page)) app.write(name, content);
}

/** The files below `folder` that contain `text`, also as a `data:` URL, into which Vite turns a small asset. */
export function filesWith(folder: string, text: string): string[] {
  return readdirSync(folder, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((entry) => join(entry.parentPath, entry.name))
    .filter((path) => withDataUrls(readFileSync(path, 'utf8')).includes(text))
    .map((path) => relative(folder, path));
}

function withDataUrls(content: string): string {
  return content.replaceAll(/;base64,([\w+/]+)/g, (_, data) => Buffer.from(data, 'base64').toString());
}

export async function expectNoServerCode(
  deployed: App,
  { served }: Framework,
  server: Server,
): Promise<void> {
  const folder = join(deployed.folder, served ?? expect.fail('The framework serves no files.'));
  const page = withDataUrls(await server.request('GET', '/'));
  expect(page).toContain('Rooms');
  expect(filesWith(folder, 'function')).not.toEqual([]);
  for (const text of serverTexts) {
    expect(filesWith(deployed.folder, text).join(), `the build with "${text}"`).toContain('.quorate/');
    expect(filesWith(folder, text), `public files with "${text}"`).toEqual([]);
    expect(page).not.toContain(text);
  }
}
