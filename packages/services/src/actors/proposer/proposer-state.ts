/** What a proposer reads of the stored actors. It is all that a place has to provide in order to keep them. */
import type { WallTime } from '../../state/wall-time.ts';
import type { Actor } from '../actor.ts';
import type { Message } from '../message.ts';
import type { GroupState } from '../replicated/group-state.ts';
import type { StoredRows } from '../replicated/pages/collections.ts';
import type { Question } from '../thread/actor-collections.ts';
import type { Run } from '../thread/ban-list.ts';

type Messages = Iterable<[number, Message]>;

/** See `Inbox`. */
export interface WaitingMessages {
  ready(): Messages;
  retriesDueBy(nowMs: number, ...starts: number[]): Messages;
  search(from: number, firstIds: readonly string[]): Iterable<Messages>;
}

/** The stored collections of one actor, with the tag that it has at the same moment. */
export interface StoredCollections {
  readonly tag: number;
  rowsOf(name: string): StoredRows;
}

export interface ProposerState
  extends Pick<
    GroupState,
    'defaults' | 'hasCollections' | 'rowsOf' | 'requireRoomFor' | 'hasLeft' | 'leave' | 'takeUpAll'
  > {
  readonly wall: Readonly<Pick<WallTime, 'nowMs' | 'startMs'>>;
  /** Set if collections are not at hand. It returns the answer to a `Question`, and may call `answer` several times. */
  readonly fetchFor?: (question: Question, answer: (stored: StoredCollections) => unknown) => unknown;
  /** Whether `fetchFor` can return a promise, for which only a handler thread can wait. */
  readonly mayWait?: boolean;
  /** If it is set, the proposer adds the actors whose slow handlers have to wait for a thread, each with that run. */
  readonly threadless?: Map<string, Run>;
  /**
   * Set if the actors or their keys may be outdated even without a concurrent call, so a handler is not to blame for what
   * it does with them. In place of a warning, a ban or a slow turn, the proposer sets `isVoid` and withdraws the entry.
   */
  readonly guess?: { isVoid: boolean } | undefined;
  /** See `ActorTable`. */
  readonly actors: {
    readonly size: number;
    get(id: string): Actor | undefined;
    dueBy(nowMs: number, fromId?: string): Iterable<string>;
  };
  readonly mail: {
    readonly name: string;
    readonly inbox: WaitingMessages;
    readonly traces: Pick<GroupState['mail']['traces'], 'get'>;
  };
}
