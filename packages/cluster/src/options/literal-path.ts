/** Quorate takes paths literally. One that was meant for a shell would start an empty cluster in a new folder. */
import { existsSync, readdirSync, statSync } from 'node:fs';
import { resolve } from 'node:path';
import { optionInvalid } from '@quorate/core';

/** What a shell would have replaced: `~` at the start or as a segment, `$NAME`, `${NAME}` or `%NAME%`. */
const unexpanded = /^~|(^|[\\/])((~|\$([A-Z_][A-Z_\d]*|[Ee]nv:\w+))([\\/]|$)|%[A-Za-z_]\w{2,}%)|\$\{/;

/**
 * Returns the absolute path. One that looks unexpanded passes only if it leads to a file, or to a folder with content: an
 * empty one proves nothing, because many apps create their folders before the start.
 * @throws CodedError ERR_OPTION_INVALID
 */
export function literalPath(option: string, given: string, base = '.'): string {
  const path = resolve(base, given);
  if (!unexpanded.test(given) || hasContent(path)) return path;
  throw optionInvalid(option, given, 'a full or relative path, because ~ and variables are not expanded');
}

function hasContent(path: string): boolean {
  return existsSync(path) && (!statSync(path).isDirectory() || readdirSync(path).length > 0);
}
