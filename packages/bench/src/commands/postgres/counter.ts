/** A durable actor that is raised alone, or in a transfer. */
import { defineDurableActor } from '@quorate/services';

export default defineDurableActor({
  state: { count: 0 },
  methods: { add: ({ state }): number => ++state.count },
  transactions: {
    /** It adds one to their sum, as a call does, so the sum shows a transfer that is lost, doubled or half done. */
    transfer([from, to]): void {
      from.state.count -= 1;
      to.state.count += 2;
    },
  },
});
