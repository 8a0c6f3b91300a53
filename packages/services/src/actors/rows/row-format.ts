/** How timers and the answers to idempotency keys are kept in their columns. This is a stored format. */
import type { ActorRow } from '@quorate/consensus/internal';
import type { StoredValue } from '../../value.ts';
import { type Actor, noTimers, type PendingTimer } from '../replicated/actor-table.ts';
import type { PackedState } from '../replicated/packed-state.ts';
import type { Bytes } from '../replicated/pages/bytes.ts';
import type { Answer } from '../replicated/pages/idempotency-keys.ts';
import { packFields, unpackFields } from '../replicated/pages/rows.ts';

export function actorOf({ state, timers, tag, migrations }: ActorRow): Actor {
  return { state: state as PackedState, timers: unpackTimers(timers), mark: [tag, migrations] };
}

export function packTimers(timers: Actor['timers']): Bytes {
  return packFields(timers.flat());
}

function unpackTimers(packed: Bytes): Actor['timers'] {
  if (packed === '') return noTimers;
  const fields: readonly unknown[] = unpackFields(packed);
  return Array.from(
    { length: fields.length / 3 },
    (_, at) => fields.slice(3 * at, 3 * at + 3) as readonly unknown[] as PendingTimer,
  );
}

export function packAnswer({ fingerprint, result }: Answer): Bytes {
  return packFields([fingerprint, result]);
}

export function unpackAnswer(packed: Bytes): Answer {
  const [fingerprint, result] = unpackFields(packed) as [string, StoredValue];
  return { fingerprint, result };
}
