/** The script of the test's page. It writes to the tape until it is stopped, and records what it sees. */
import { connect } from 'quorate/browser';
import type { api } from './main.ts';

export type Visitor = ReturnType<typeof visitorOf>;

export function visitorOf(name: string) {
  const seen = {
    /** For each call, the position on the tape that the server has confirmed. */
    positions: [] as number[],
    marks: [] as readonly string[],
    status: 'connecting',
    viewsThatWentBack: 0,
    answersLost: 0,
    /** The statuses of the answers to calls. */
    statuses: [] as number[],
  };
  const client = connect<typeof api>('/api', {
    async fetch(request) {
      if (!new URL(request.url).pathname.endsWith('/add')) return fetch(request);
      const isLost = seen.statuses.length % 10 === 3;
      if (isLost) request.headers.set('x-lose-answer', 'yes');
      const response = await fetch(request);
      seen.statuses.push(response.status);
      if (isLost && response.status === 502) seen.answersLost++;
      return response;
    },
  });
  client.tape.watch('one').subscribe(({ view, status }) => {
    const marks = view ?? [];
    if (seen.marks.some((mark, at) => marks[at] !== mark)) seen.viewsThatWentBack++;
    Object.assign(seen, { marks, status });
  });

  let isStopped = false;
  let writing: Promise<void> | undefined;
  async function write(changesInstance: boolean): Promise<void> {
    while (!isStopped) {
      const count = seen.positions.push(await client.tape.at('one').add(`${name} ${seen.positions.length}`));
      if (changesInstance && count % 5 === 0) client.$reconnect();
      await new Promise((resolve) => setTimeout(resolve, 20));
    }
  }
  return {
    seen,
    start(changesInstance: boolean): void {
      writing = write(changesInstance);
    },
    async stop(): Promise<void> {
      isStopped = true;
      await writing;
    },
  };
}
