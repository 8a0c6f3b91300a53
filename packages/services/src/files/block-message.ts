/** The requests and responses of a node's block actor. Any message can be lost, duplicated or delayed. */

import type { ServiceActors } from '@quorate/cluster/groups/service-actor';
import type { AskOptions } from '@quorate/core';
import { askPatiently } from '@quorate/core/internal';

/**
 * The name under which {@link blockActor} is spawned. It is also the name of the blocks' folder on each node.
 */
export const blockActorName = 'quorate-blocks';

/** A round of repair as one node knows it. */
export interface RoundId {
  /** Of the repairer's lock. */
  readonly token: number;
  /** Differs with each start of the actor. */
  readonly life: string;
}

/** The marks of the uploads that were open at `revision`. All others up to that revision had ended. */
export interface OpenUploads {
  readonly revision: number;
  readonly marks: readonly number[];
}

export interface BlockPage {
  readonly names: readonly string[];
  /** Those of the names whose copy is known to be bad. */
  readonly damaged: readonly string[];
  /** The folder with which the next page begins. */
  readonly next: string | null;
}

/** What a round has left, if no further one is needed. */
export interface Settled {
  /** The nodes as the round saw them. */
  readonly view: string;
  /** Which blocks lack copies, as a sentence. */
  readonly problem: string | null;
}

interface Exchanges {
  /** Answered when the block is durable. */
  put: [{ name: string; bytes: Uint8Array; mark: number }, null];
  /** The receiver verifies the bytes. */
  get: [{ name: string }, Uint8Array | null];
  /** Whether an intact copy is durable here. */
  verify: [{ name: string }, boolean];
  /** Fetches the block from another node. False if none of them gave an intact copy. `marks` protect it as in `put`. */
  copy: [{ name: string; sources: readonly string[]; marks: readonly number[] }, boolean];
  list: [{ from: string }, BlockPage];
  /** Answered only if the disk answers. */
  probe: [object, null];
  /**
   * Lets the scrubber continue. Answered only if the disk works, with what the last round has left if nothing has changed
   * since it began.
   */
  poll: [{ scrubEveryMs: number }, (Settled & { readonly startedAtMs: number }) | null];
  /** Some blocks may be needed no more. */
  changed: [object, null];
  /** The node is handing over its blocks, and rejects `put` until a round begins on it. */
  leave: [object, null];
  /** Ends all rounds with a lower token. The response identifies the actor's incarnation. */
  begin: [{ token: number }, string];
  /** The answer is the names that stay, because an upload or a backup may need them or the disk has failed. */
  remove: [{ round: RoundId; uploads: OpenUploads; names: readonly string[] }, readonly string[]];
  /** The round has left nothing to do while the nodes stay as they are. */
  settle: [{ round: RoundId; settled: Settled }, null];
}

export type BlockMessage = {
  [Type in keyof Exchanges]: Readonly<{ type: Type } & Exchanges[Type][0]>;
}[keyof Exchanges];

export type AnswerTo<Message extends BlockMessage> = Exchanges[Message['type']][1];

export type BlockActors = ServiceActors<BlockMessage, unknown>;

/** The timeout is for the node and its disk. It does not run while blocks are crossing the network. */
export function askBlocks<Message extends BlockMessage>(
  actors: BlockActors,
  node: string,
  message: Message,
  options: AskOptions,
): Promise<AnswerTo<Message>> {
  return askPatiently(actors.at(node), message, options) as Promise<AnswerTo<Message>>;
}
