/** Recently active peers: what a leader knows of whether a peer is there, whatever else it knows of it. */

export interface PeerActivity {
  /** When the peer last answered this leader. */
  heardMs: number;
  /** Its node is said to be down or silent, and it was not heard since. */
  isGone: boolean;
  /** The newest round of heartbeats that it answered. */
  answeredRound: number;
}

/** A new leader gives every peer the same time for its first answer. */
export function newPeerActivity(nowMs: number): PeerActivity {
  return { heardMs: nowMs, isGone: false, answeredRound: 0 };
}

export function noteHeard(peer: PeerActivity, nowMs: number): void {
  peer.heardMs = nowMs;
  peer.isGone = false;
}

export function silentForMs({ heardMs }: PeerActivity, nowMs: number): number {
  return nowMs - heardMs;
}
