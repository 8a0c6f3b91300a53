/**
 * A variant is an algorithm with changed settings, such as `raft:pre-vote=off`. Its source is the URL of
 * `variant-protocol.ts` with the settings in the query, so it runs wherever a custom protocol does.
 */

import { type AlgorithmVariant, queryOf, variantInQuery } from './variant-query.ts';

const moduleUrl = new URL('./variant-protocol.js', import.meta.url).href;

export function sourceOf(variant: AlgorithmVariant): string {
  return Object.keys(variant.settings).length === 0 ? variant.base : `${moduleUrl}?${queryOf(variant)}`;
}

/** A plain algorithm is a variant without settings. */
export function variantOf(source: string): AlgorithmVariant {
  return source.startsWith(`${moduleUrl}?`) ? variantInQuery(source) : { base: source, settings: {} };
}

/** The quorum is stored in the epoch, so unlike the other settings it must be given to the cluster. */
export function quorumOptionOf(source: string): { readonly acceptQuorum?: number } {
  const size = variantOf(source).settings['accept-quorum'];
  return size === undefined ? {} : { acceptQuorum: Number(size) };
}
