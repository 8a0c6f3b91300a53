'use client';
import { useState } from 'react';
import { client, useStore } from '@/lib/client';
import { authorLengthMax, type Line, textLengthMax } from '@/lib/lines';
import { Draft } from './draft';

export function Room({ initial }: { initial: { lines: readonly Line[]; summary: string } }) {
  const { view, status } = useStore(client.room.watch('lobby'));
  const { lines, summary } = view ?? initial;
  const [author, setAuthor] = useState('');
  const [drafts, setDrafts] = useState<string[]>([]);
  const [hasFailed, setFailed] = useState(false);

  function report(call: Promise<unknown>) {
    setFailed(false);
    call.catch(() => setFailed(true));
  }

  function send(form: FormData) {
    report(client.room.at('lobby').say({ author, text: String(form.get('text')) }));
  }

  function saveDraft(form: FormData) {
    const id = crypto.randomUUID();
    const started = client.draft.at(id).start({ author, text: String(form.get('text')) });
    report(started.then(() => setDrafts((former) => [...former, id])));
  }

  return (
    <main>
      <h1>
        The lobby <small>{status === 'live' ? 'live' : 'connecting…'}</small>
      </h1>
      <ol>
        {lines.map(({ number, author, text }) => (
          <li key={number}>
            <b>{author}</b> {text}
          </li>
        ))}
      </ol>
      <p role="status">{summary || 'After ten quiet seconds, a job sums up the conversation.'}</p>
      <form action={send}>
        <label>
          Your name
          <input
            value={author}
            onChange={({ target }) => setAuthor(target.value)}
            maxLength={authorLengthMax}
            required
          />
        </label>
        <label>
          Message
          <input name="text" maxLength={textLengthMax} autoComplete="off" required />
        </label>
        <button type="submit">Send</button>
        <button type="submit" formAction={saveDraft}>
          Save draft
        </button>
      </form>
      {hasFailed && <p role="alert">The server has not confirmed your request.</p>}
      {drafts.map((id) => (
        <Draft key={id} id={id} report={report} />
      ))}
    </main>
  );
}
