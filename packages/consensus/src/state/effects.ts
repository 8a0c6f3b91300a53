/** Lets a built-in state machine run the app's code where an entry is proposed, so that replicas only store its effects. */
import type { Clock, Random } from '@quorate/core';
import { decodePayload, encodeBatch, stampOf, type WallStamp, withEffects } from '../format/payload.ts';
import type { HandlerThreads } from '../handlers/handler-pool.ts';
import type { WakeContext } from '../state-machine.ts';

/** What the proposing replica provides. */
export interface ProposerParts {
  readonly clock: Pick<Clock, 'nowMs' | 'after'>;
  readonly random: Random;
  readonly warn: (message: string) => void;
  /** For the effects and the commands of one entry. The log has room for 128 KiB more. */
  readonly bytesMax: number;
  /** Whether other replicas propose at the same time, as on a store. */
  readonly hasRivals?: boolean | undefined;
  /**
   * For effects that add data without a client, whom `Admits` could reject. Default: there is always room.
   * @throws CodedError ERR_DISK_FULL, ERR_OVERLOADED
   */
  readonly requireRoomFor?: ((size: EffectSize) => void) | undefined;
}

/** A node passes this to its proposers beside their parts, so that they can tell what receives a message. */
export interface MachineLookup {
  /** What the node has for a key of `stateMachines`: a URL, or in a simulation the definition. */
  readonly machineOf?: ((key: string) => string | object | undefined) | undefined;
}

export interface EffectSize {
  readonly bytes: number;
  /** How many rows they change, each of which may lie on another page. */
  readonly rows: number;
}

/** Decides on a batch by which of its commands add data, and the size of its effects. If it returns false, the client has been told. */
export type Admits = (adding: readonly boolean[], size: EffectSize) => boolean;

export interface Proposing extends ProposerParts {
  readonly stamp: WallStamp;
  /** It changes whenever another replica may have led the group in between. */
  readonly tenure?: number | undefined;
  /** That of the batch. */
  readonly session?: number | undefined;
  /** Undefined if the replica was given its definition and no module. Handlers then run in the calling thread. */
  readonly threads?: HandlerThreads | undefined;
  /** Set while memory or disk space is short. */
  readonly admits?: Admits | undefined;
}

/** Stands for an entry that is not proposed: a batch that was not admitted, or a wake whose work has to wait. */
export const withdrawn = 'withdrawn';

/** The commands replace those of the client, one for one. Undefined leaves the entry as it is. */
export type Prepared =
  | { readonly effects: Uint8Array; readonly commands: readonly unknown[] }
  | typeof withdrawn
  | undefined;

export interface EffectUser {
  /**
   * It must not change the replicated state, because the entry may never be applied. A wake has no commands. Until the
   * promise settles, entries may be applied, but no other is prepared.
   */
  prepare(commands: readonly unknown[], proposing: Proposing): Prepared | Promise<Prepared>;
  /** Called for a wake, and before the commands of a batch that is not a duplicate. It must be deterministic. */
  store(effects: Uint8Array | undefined, context: WakeContext, isWake: boolean): void;
  /** On a store: whether calls of this replica wait until another has proposed its own. */
  awaitsTurn?(): boolean;
}

/** Adds the effects to a stamped payload that is about to be proposed. */
export function prepared(
  payload: Uint8Array,
  {
    effects,
    handlerThreads: threads,
  }: { effects: EffectUser | undefined; handlerThreads: Proposing['threads'] },
  { clock, random, warn, bytesMax, hasRivals, machineOf, requireRoomFor }: ProposerParts & MachineLookup,
  admits: Admits | undefined,
  tenure: number,
): Uint8Array | typeof withdrawn | Promise<Uint8Array | typeof withdrawn> {
  const stamp = stampOf(payload)?.wall;
  if (stamp === undefined || effects === undefined) return payload;
  const decoded = decodeIfValid(payload);
  const batch = decoded?.type === 'batch' ? decoded : undefined;
  if (batch === undefined && decoded?.type !== 'wake') {
    threads?.warm();
    return payload;
  }
  const complete = (entry: Prepared) =>
    typeof entry === 'object'
      ? withEffects(payload, entry.effects, batch && encodeBatch(batch, entry.commands))
      : (entry ?? payload);
  const proposing: Proposing & MachineLookup = {
    clock,
    random,
    warn,
    bytesMax,
    hasRivals,
    tenure,
    stamp,
    session: batch?.session,
    threads,
    admits,
    requireRoomFor,
    machineOf,
  };
  const entry = effects.prepare(batch?.commands ?? [], proposing);
  return entry instanceof Promise ? entry.then(complete) : complete(entry);
}

/** Replicas ignore a batch that cannot be decoded, so it must not stop its proposer either. */
function decodeIfValid(payload: Uint8Array): ReturnType<typeof decodePayload> | undefined {
  try {
    return decodePayload(payload);
  } catch {
    return undefined;
  }
}
