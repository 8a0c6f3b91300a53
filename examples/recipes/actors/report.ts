/** A report that a job renders, and that can be cancelled at any time. */
import { defineDurableActor, type Reply, taskUrl } from 'quorate/services';

export default defineDurableActor({
  state: { status: 'new', jobId: '' },
  tasks: { render: taskUrl('./render.ts', import.meta.url) },
  methods: {
    start({ id, state, enqueue }) {
      if (state.status !== 'new') return;
      state.status = 'pending';
      enqueue('render', id, { queue: 'reports', reply: 'rendered' });
    },
    begin({ state }, jobId: string) {
      state.jobId = jobId;
      return state.status === 'pending';
    },
    cancel({ state }) {
      if (state.status === 'pending') state.status = 'cancelled';
      return state.jobId;
    },
  },
  replies: {
    rendered({ state }, reply: Reply) {
      if (state.status === 'pending') state.status = reply.ok ? 'done' : 'failed';
    },
  },
});
