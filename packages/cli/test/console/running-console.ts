/** Starts `quorate console` as a user does, and talks to it as its page does. */
import { expect, vi } from 'vitest';
import type { Action, Listing, Update } from '../../src/console/page/messages.ts';
import { type Folder, patient, type Run } from '../command.ts';

export class RunningConsole {
  readonly run: Run;
  readonly url: string;

  static async start(
    folder: Folder,
    flags: string,
    env: Record<string, string> = {},
  ): Promise<RunningConsole> {
    const run = folder.start(`console ${flags}`, env);
    await vi.waitUntil(() => run.stdout.includes('Ctrl-C') || run.stderr !== '', patient);
    const url = /http:\S+/.exec(run.stdout)?.[0];
    if (url === undefined) throw new Error(run.stderr);
    return new RunningConsole(run, url);
  }

  private constructor(run: Run, url: string) {
    this.run = run;
    this.url = url;
  }

  async list(name: string, parameters: Record<string, string> = {}): Promise<Listing> {
    const response = await fetch(`${this.url}list/${name}?${new URLSearchParams(parameters)}`);
    if (!response.ok) throw new Error(await response.text());
    const listing = (await response.json()) as Listing;
    if (listing.tables.length === 0) throw new Error(listing.problem);
    return listing;
  }

  /** For each page, the first cell of each row of its last table. */
  async pages(name: string, parameters: Record<string, string> = {}): Promise<string[][]> {
    const { tables, next } = await this.list(name, parameters);
    const names = tables.at(-1)?.rows.map(({ cells }) => cells[0] ?? '') ?? [];
    return [names, ...(next === undefined ? [] : await this.pages(name, { ...parameters, after: next }))];
  }

  /** @returns the status and the body */
  async perform(action: Action): Promise<string> {
    const headers = { origin: new URL(this.url).origin };
    const response = await fetch(`${this.url}action`, {
      method: 'POST',
      headers,
      body: JSON.stringify(action),
    });
    return `${response.status} ${await response.text()}`;
  }

  /** Follows the stream of updates until one fulfils the condition. */
  async until(holds: (update: Update) => boolean): Promise<Update> {
    const { body, headers } = await fetch(`${this.url}updates`, {
      signal: AbortSignal.timeout(patient.timeout),
    });
    expect(headers.get('x-accel-buffering')).toBe('no');
    let unread = '';
    for await (const chunk of body?.pipeThrough(new TextDecoderStream()) ?? []) {
      const lines = (unread + chunk).split('\n');
      unread = lines.pop() ?? '';
      const updates = lines
        .filter((line) => line.startsWith('data: '))
        .map((line): Update => JSON.parse(line.slice(6)));
      const found = updates.find(holds);
      if (found !== undefined) return found;
    }
    throw new Error(`the console has ended: ${this.run.stderr}`);
  }
}
