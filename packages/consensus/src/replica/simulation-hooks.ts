/** What a simulation can change in a replica. */
import { platformKey } from '@quorate/core/internal';

export interface SimulationHooks {
  /** Called before each SQL statement of a replica, so that a simulation can let it take time. */
  readonly onStatement?: (text: string) => void;
  /** Replaces the size of `NodeCache`, so that the few actors of a simulation leave the heap. */
  readonly cacheBytes?: number | undefined;
}

export function hooksOf(clock: unknown): SimulationHooks {
  return (clock as { readonly [platformKey]?: SimulationHooks } | undefined)?.[platformKey] ?? {};
}
