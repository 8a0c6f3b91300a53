/** It has a version, so its method holds the thread of the node. */
import { defineDurableActor } from '../../dist/index.js';

export default defineDurableActor({
  version: 1,
  state: {},
  methods: { hold: (_actor, ms) => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms) },
});
