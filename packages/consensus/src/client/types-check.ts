/**
 * Finds out whether a session's commands may hold types such as a Date, which needs level 3 in the group.
 *
 * A batch never changes once it was sent, so the session asks first. A level never falls, so one yes is enough. Until
 * then, it asks again whenever a command holds types.
 */
import { typesQuestion } from '../format/earlier-releases.ts';
import type { LogIndex } from '../protocols/protocol.ts';
import type { ClientRequests, RequestProgress } from './client-requests.ts';
import { dropTypes, type WaitingCall } from './waiting-call.ts';

/** The commands of the session that were not sent yet. */
interface Unsent {
  calls(): readonly WaitingCall[];
  /** Removes those that have failed, and sends the others. */
  send(): void;
  expire(nowMs: number, progress: RequestProgress): void;
}

export class TypesCheck {
  readonly #requests: Pick<ClientRequests, 'start'>;
  readonly #unsent: Unsent;
  #state: 'unknown' | 'due' | 'asking' | 'allowed' = 'unknown';

  constructor(requests: Pick<ClientRequests, 'start'>, unsent: Unsent) {
    this.#requests = requests;
    this.#unsent = unsent;
  }

  /** A command with types was queued. */
  require(): void {
    if (this.#state === 'unknown') this.#state = 'due';
  }

  /** Whether the queue may be sent. If not, the leader is asked, and `send` is called afterwards. */
  passes(): boolean {
    if (this.#state === 'due') this.#ask();
    return this.#state !== 'asking';
  }

  #ask(): void {
    const unsent = this.#unsent;
    this.#state = 'asking';
    this.#requests.start({
      target: 'leader',
      message: (request, version) => ({
        type: 'read',
        version,
        request,
        consistency: 'linearizable',
        isLocal: false,
        atLeast: 0 as LogIndex,
        queries: typesQuestion,
        waits: false,
      }),
      answered: () => {
        this.#state = 'allowed';
        unsent.send();
      },
      rejected: (refusal) => {
        this.#state = 'unknown';
        for (const call of unsent.calls()) dropTypes(call, refusal);
        unsent.send();
      },
      tick: (nowMs, progress) => {
        unsent.expire(nowMs, progress);
        if (unsent.calls().length > 0) return true;
        this.#state = 'unknown';
        return false;
      },
    });
  }
}
