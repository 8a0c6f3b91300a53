/** A variant as the query of a URL, and as a name. */

export interface AlgorithmVariant {
  /** The source of the algorithm that is varied. */
  readonly base: string;
  readonly settings: Readonly<Record<string, string>>;
}

/** A setting's key begins with a letter, so it cannot collide with this one. */
const baseKey = '_base';

export function queryOf({ base, settings }: AlgorithmVariant): string {
  return String(new URLSearchParams({ [baseKey]: base, ...settings }));
}

export function variantInQuery(url: string): AlgorithmVariant {
  const { [baseKey]: base = '', ...settings } = Object.fromEntries(new URL(url).searchParams);
  return { base, settings };
}

export function variantName(baseName: string, settings: AlgorithmVariant['settings']): string {
  return [baseName, ...Object.entries(settings).map((setting) => setting.join('='))].join(':');
}
