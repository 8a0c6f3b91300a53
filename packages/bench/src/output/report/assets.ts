/** Assets are not compiled. The package ships them in `src`, which is beside `dist`. */
import { readFileSync } from 'node:fs';

export function ownAsset(name: string): string {
  return readFileSync(new URL(`../../../src/output/report/assets/${name}`, import.meta.url), 'utf8');
}
