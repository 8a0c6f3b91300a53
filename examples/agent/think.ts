/** One request to the model. The task runs on the app's event loop, so it can stream the answer into its actor. */
import { defineTask } from 'quorate/services';

export type Step = { id: string; step: number; messages: string[] };

interface Listener {
  begin(step: number, jobId: string): Promise<number | undefined>;
  say(attempt: number, text: string): Promise<void>;
}

export const thinking = (model: string, agentOf: (id: string) => Listener) =>
  defineTask(async ({ id, step, messages }: Step, { jobId = '', signal }) => {
    const attempt = await agentOf(id).begin(step, jobId);
    if (attempt === undefined) return ''; // The question was cancelled.
    const { ok, status, body } = await fetch(model, {
      method: 'POST',
      body: JSON.stringify(messages),
      signal,
    });
    if (!ok || body === null) throw new Error(`The model answered with the status ${status}.`);
    let answer = '';
    for await (const text of body.pipeThrough(new TextDecoderStream())) {
      answer += text;
      await agentOf(id).say(attempt, text);
    }
    return answer;
  });
