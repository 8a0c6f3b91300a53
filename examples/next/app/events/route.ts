/** The states of the room, as server-sent events. */
import { quorate } from '@/lib/quorate';

export async function GET() {
  const states = (await quorate.open()).actors.room.watch('lobby');
  const body = new ReadableStream<string>({
    async pull(stream) {
      const { done, value } = await states.next();
      if (done) stream.close();
      else stream.enqueue(`data: ${JSON.stringify(value ?? {})}\n\n`);
    },
    cancel: () => states.close(),
  });
  return new Response(body.pipeThrough(new TextEncoderStream()), {
    headers: { 'content-type': 'text/event-stream', 'cache-control': 'no-transform', connection: 'close' },
  });
}
