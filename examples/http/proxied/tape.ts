/** An actor whose state shows each call that was lost, doubled or overtaken. */
import { defineDurableActor } from 'quorate/services';

export default defineDurableActor({
  state: { marks: [] as string[] },
  methods: { add: ({ state }, mark: string) => state.marks.push(mark) },
});
