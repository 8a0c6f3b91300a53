/**
 * The calls that a handler has received, but has not passed to the cluster yet. `identify`, `allow` and `args` take any
 * time, so a client may meanwhile have repeated such a call, or have given it up and sent its next one.
 */
export interface Arrival {
  /** Whether another request with its `Idempotency-Key` is waiting too. */
  hasTwin(): boolean;
  /** Call it just before the call is made. @returns false if the call would undo a later one of its caller */
  pass(caller: string): boolean;
  leave(): void;
}

interface Waiting {
  readonly key: string | null;
  /** The callers of later calls that have passed. The caller of this one may still be unknown. */
  overtakers?: Set<string>;
}

export function arrivalsOf(): (topic: string, request: Request) => Arrival {
  const byTopic = new Map<string, Set<Waiting>>();
  return (topic, request) => {
    const own: Waiting = { key: request.headers.get('idempotency-key') };
    const queue = byTopic.get(topic) ?? new Set();
    byTopic.set(topic, queue.add(own));
    function leave(): void {
      if (queue.delete(own) && queue.size === 0) byTopic.delete(topic);
    }
    function pass(caller: string): boolean {
      // The last call of a page that was closed has no later one, and so still counts.
      if (request.signal.aborted && own.overtakers?.has(caller)) return false;
      for (const earlier of queue) {
        if (earlier === own) break;
        earlier.overtakers = (earlier.overtakers ?? new Set<string>()).add(caller);
      }
      leave();
      return true;
    }
    return { pass, leave, hasTwin: () => [...queue].some((other) => other !== own && other.key === own.key) };
  };
}
