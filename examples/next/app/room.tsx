'use client';
import { useEffect, useState } from 'react';
import { authorLengthMax, type Line, textLengthMax } from '@/lib/lines';

interface Props {
  initial: { lines?: readonly Line[]; summary?: string };
  say(author: string, text: string): Promise<void>;
}

export function Room({ initial, say }: Props) {
  const [{ lines = [], summary }, setState] = useState(initial);
  const [isLive, setLive] = useState(false);
  const [author, setAuthor] = useState('');
  const [hasFailed, setFailed] = useState(false);

  useEffect(() => {
    let source: EventSource;
    let retry: number;
    function follow() {
      source = new EventSource('/events');
      source.onmessage = ({ data }) => {
        setState(JSON.parse(data));
        setLive(true);
      };
      // A browser reconnects by itself, but not after an error status, which a restarting server may send.
      source.onerror = () => {
        source.close();
        setLive(false);
        retry = window.setTimeout(follow, 1_000);
      };
    }
    follow();
    return () => {
      source.close();
      clearTimeout(retry);
    };
  }, []);

  async function send(form: FormData) {
    setFailed(false);
    await say(author, String(form.get('text'))).catch(() => setFailed(true));
  }

  return (
    <main>
      <h1>
        The lobby <small>{isLive ? 'live' : 'connecting…'}</small>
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
      </form>
      {hasFailed && <p role="alert">The server has not confirmed your message.</p>}
    </main>
  );
}
