/** An order that awaits a job, which fails with its input and is retried after a day. */
import { defineDurableActor } from '@quorate/services';

const backoff = { delayMs: 86_400_000, delayMsMax: 86_400_000 };

export default defineDurableActor({
  state: { status: 'shipping' },
  tasks: { ship: new URL('../console/failing-task.mjs', import.meta.url) },
  methods: {
    place: ({ enqueue }, input) => enqueue('ship', input, { reply: 'shipped', retries: 9, backoff }),
    remove: ({ remove }) => remove(),
  },
  replies: { shipped() {} },
});
