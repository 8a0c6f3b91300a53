import { defineDurableActor } from '@quorate/services';

export default defineDurableActor({ state: { count: 0 }, methods: { add: ({ state }) => ++state.count } });
