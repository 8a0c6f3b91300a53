/** Counts the commands or queries that an app has rejected, by the app's own codes. */
import { type CodedError, printable } from '@quorate/core';

/** An app may put an id into its codes, and the report names each of them. */
const codesMax = 32;

/** @param error has the code `ERR_COMMAND_FAILED` */
export function countRejection(counts: Map<string, number>, error: CodedError): void {
  const code = printable(String(error.details['code'] ?? '(no code)'));
  const key = counts.has(code) || counts.size < codesMax ? code : '(other codes)';
  counts.set(key, (counts.get(key) ?? 0) + 1);
}
