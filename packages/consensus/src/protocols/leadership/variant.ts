/** The rules that an experiment may switch off. They serve only liveness: neither commits nor leases depend on them. */
import type { ProtocolOptions } from '../protocol.ts';

export function isSwitchedOff({ variant }: ProtocolOptions, rule: 'pre-vote' | 'check-quorum'): boolean {
  return variant?.[rule] === 'off';
}
