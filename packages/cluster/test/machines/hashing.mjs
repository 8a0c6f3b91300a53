/** Hashes all commands in their order, and keeps the bytes of the first one as `apply` got them. */
import { createHash } from 'node:crypto';
import { MessagePort } from 'node:worker_threads';
import { defineStateMachine } from '@quorate/consensus';

/** A node frees a buffer by transferring it with an empty message. */
let freed = 0;
const { postMessage } = MessagePort.prototype;
MessagePort.prototype.postMessage = function (message, transfer) {
  if (message === null && transfer?.length === 1) freed += 1;
  return postMessage.call(this, message, transfer);
};

export default defineStateMachine({ version: 1 }, () => {
  let state = { count: 0, hash: '', first: null };
  return {
    apply({ id, fill }) {
      state.first ??= fill;
      state.hash = createHash('sha1').update(state.hash).update(fill).digest('hex');
      return { id, position: state.count++ };
    },
    query: () => ({ count: state.count, hash: state.hash, firstBytes: state.first?.length, freed }),
    digest: () => state.hash,
    snapshot: () => state,
    restore(saved) {
      state = saved;
    },
  };
});
