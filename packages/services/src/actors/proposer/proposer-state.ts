/** What a proposer reads of the stored actors. It is all that a place has to provide in order to keep them. */
import type { WallTime } from '../../state/wall-time.ts';
import type { Message } from '../message.ts';
import type { Actor } from '../replicated/actor-table.ts';
import type { GroupState } from '../replicated/group-state.ts';

type Messages = Iterable<[number, Message]>;

/** See `Inbox`. */
export interface WaitingMessages {
  ready(): Messages;
  retriesDueBy(nowMs: number, ...starts: number[]): Messages;
  search(from: number, firstIds: readonly string[]): Iterable<Messages>;
}

export interface ProposerState
  extends Pick<
    GroupState,
    'defaults' | 'hasCollections' | 'rowsOf' | 'requireRoomFor' | 'hasLeft' | 'leave' | 'takeUpAll'
  > {
  readonly wall: Readonly<Pick<WallTime, 'nowMs' | 'startMs'>>;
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
