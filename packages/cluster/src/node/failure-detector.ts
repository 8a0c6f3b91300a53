/**
 * The failure detector of a node: which other nodes it has not heard for an election timeout. All groups of the node
 * share it, so that the leader of an idle group need not send heartbeats.
 *
 * Every message from a node shows that it is alive, and a node that has nothing else to send sends an `AliveMessage`.
 * A node that was itself suspended for a while has heard no peer, which says nothing about the others.
 */

import { groupsMax, namedGroupsMax } from '@quorate/consensus/format/tuning';
import { integer, list, type NodeId, text, tuple } from '@quorate/core';
import { encodeProbe, type Probe, probeSchema } from './slowness/probe.ts';

export interface FailureDetectorOptions {
  /** How often a node says that it is alive, and how often this one looks. */
  readonly speaksEveryMs: number;
  /** How long a node may say nothing. */
  readonly silentAfterMs: number;
  /** How much longer it may say nothing after this node was suspended, and still has many messages to read. */
  readonly graceMs: number;
}

interface Watched {
  /** When it was last heard, or began to count as silent. */
  heardMs: number;
  /** When it counts as silent unless it is heard before; set when its next message is overdue. */
  silentAtMs: number;
  /** It counts as silent, and was not heard since. */
  isSilent: boolean;
}

export class FailureDetector {
  readonly #options: FailureDetectorOptions;
  readonly #watched = new Map<NodeId, Watched>();

  constructor(options: FailureDetectorOptions) {
    this.#options = options;
  }

  /** Sets which nodes are watched from now on. A new one counts as heard now. */
  watchOver(peers: ReadonlySet<NodeId>, nowMs: number): void {
    for (const peer of this.#watched.keys()) if (!peers.has(peer)) this.#watched.delete(peer);
    for (const peer of peers) {
      if (this.#watched.has(peer)) continue;
      this.#watched.set(peer, { heardMs: nowMs, silentAtMs: Number.POSITIVE_INFINITY, isSilent: false });
    }
  }

  /**
   * @param atMs when it gave a sign of life, which may be found later
   * @returns whether it counted as silent until now
   */
  heard(peer: NodeId, atMs: number): boolean {
    const watched = this.#watched.get(peer);
    if (watched === undefined || atMs <= watched.heardMs) return false;
    const isBack = watched.isSilent;
    watched.heardMs = atMs;
    watched.silentAtMs = Number.POSITIVE_INFINITY;
    watched.isSilent = false;
    return isBack;
  }

  /** The nodes that count as silent, and were not heard since. */
  get unheard(): NodeId[] {
    const unheard: NodeId[] = [];
    for (const [peer, { isSilent }] of this.#watched) if (isSilent) unheard.push(peer);
    return unheard;
  }

  /** The earliest time at which a node will count as silent, unless it is heard before. */
  get silentAtMs(): number {
    let soonestMs = Number.POSITIVE_INFINITY;
    for (const { silentAtMs } of this.#watched.values()) soonestMs = Math.min(soonestMs, silentAtMs);
    return soonestMs;
  }

  /**
   * The nodes that have been silent for too long since they were last heard, or returned here.
   * @param soonMs includes those that will have been silent for too long within this time
   */
  silent(nowMs: number, soonMs = 0): NodeId[] {
    const { speaksEveryMs, silentAfterMs, graceMs } = this.#options;
    const silent: NodeId[] = [];
    for (const [peer, watched] of this.#watched) {
      const { heardMs } = watched;
      if (nowMs + soonMs >= watched.silentAtMs) {
        watched.heardMs = nowMs;
        watched.silentAtMs = Number.POSITIVE_INFINITY;
        watched.isSilent = true;
        silent.push(peer);
      } else if (watched.silentAtMs === Number.POSITIVE_INFINITY && nowMs - heardMs >= speaksEveryMs) {
        // This node was suspended, and messages that came meanwhile may wait to be read.
        const wasAway = nowMs - heardMs >= silentAfterMs;
        watched.silentAtMs = wasAway ? nowMs + graceMs : heardMs + silentAfterMs;
      }
    }
    return silent;
  }
}

/** Sent by a node to the others, for all of its groups together. */
export interface AliveMessage {
  /** Another number after each start of the node. A node that has restarted leads none of the groups that it led before. */
  readonly life: number;
  /** Groups whose replica has stopped permanently. */
  readonly failedGroups: readonly number[];
  /** The nodes that the sender does not hear; itself among them if its disk has failed or hangs. */
  readonly unheard?: readonly NodeId[];
  /** Only for a peer that is known to read it. */
  readonly probe?: Probe | undefined;
}

const kind = 32;

const fields = [
  integer(kind, kind),
  integer(),
  list(integer(), groupsMax + namedGroupsMax),
  list(text<NodeId>(128), 1_024),
] as const;
const plain = tuple(...fields);
const probing = tuple(...fields, probeSchema);

export function encodeAlive({ life, failedGroups, unheard = [], probe }: AliveMessage): unknown[] {
  const wire = [kind, life, failedGroups, unheard];
  return probe === undefined ? wire : [...wire, encodeProbe(probe)];
}

/** @throws CodedError ERR_FRAME_INVALID */
export function decodeAlive(wire: unknown): AliveMessage {
  const schema = Array.isArray(wire) && wire.length > fields.length ? probing : plain;
  const [, life, failedGroups, unheard, probe] = schema(wire, 'message');
  return { life, failedGroups, unheard, probe };
}
