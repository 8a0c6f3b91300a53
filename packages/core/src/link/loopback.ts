/** A link inside one thread. It delivers frames at the end of the turn and never inside `send`. */
import type { Clock } from '../async/clock.ts';
import type { Link } from './link.ts';

/** A link that passes each frame to `deliver`. */
export function loopbackLink(clock: Clock, deliver: (frame: Uint8Array) => void): Link {
  let open = true;
  return {
    send(frame) {
      if (!open) return;
      clock.defer(() => {
        if (open) deliver(frame);
      });
    },
    close() {
      open = false;
    },
  };
}
