/** An actor that logs and fails in the ways that an app's code does. */
import { defineActor } from '@quorate/core';

export default defineActor(({ log }) => {
  const does = {
    ping: () => 'pong',
    fail() {
      throw new TypeError('no price', { cause: new Error('the cache is empty') });
    },
    chatterAndFail() {
      for (let count = 0; count < 300; count++) log.debug('working');
      does.fail();
    },
    log() {
      const error = Object.assign(new Error('no file'), { code: 'ENOENT' });
      log.warn('odd fields', { done() {}, tag: Symbol('tag'), user: { id: 7 }, error });
      log.info(() => {}, null);
    },
    crash: () => void setImmediate(does.fail),
    exit: () => process.exit(3),
  };
  return { receive: (message) => does[message]() };
});
