/** One run of the workflow: its status, and what it waits for. */
import { client, useStore } from '@/lib/client';

export function Draft({ id, report }: { id: string; report(call: Promise<unknown>): void }) {
  const { view: run } = useStore(client.draft.watch(id));
  if (!run) return null;
  const decide = (isPublished: boolean) => report(client.draft.at(id).publish(isPublished));
  return (
    <article aria-label={run.text}>
      <p>
        <q>{run.text}</q>
        <br />
        <small>
          Status: {run.status}
          {run.waitsFor && ` for ${run.waitsFor}`}
          {run.result && `, ${run.result}`}
        </small>
      </p>
      {run.waitsFor === 'your decision' && (
        <>
          <button type="button" onClick={() => decide(true)}>
            Publish
          </button>
          <button type="button" onClick={() => decide(false)}>
            Discard
          </button>
        </>
      )}
    </article>
  );
}
