/** The idempotency keys in stored data must not expire. */
import { defineDurableActor } from '@quorate/services';
import { code } from '../archive.mjs';

export default defineDurableActor({ ...code, idempotencyTtlMs: 90 * 365 * 86_400_000 });
