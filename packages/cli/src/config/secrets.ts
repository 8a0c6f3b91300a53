/** Secrets in a file or in the environment: one per line, so that they can be rotated. */
import { secretLengthMin } from '@quorate/core/internal';
import { fileError, readText } from './text-file.ts';

const allowed = `one secret per line, as \`quorate secret\` prints it: at least ${secretLengthMin} characters, without spaces`;

/** @throws CodedError ERR_OPTION_INVALID */
export function readSecrets(path: string): readonly string[] {
  return secretsIn(readText(path), path);
}

/** @param source names the text in errors. @throws CodedError ERR_OPTION_INVALID */
export function secretsIn(text: string, source: string): readonly string[] {
  const lines = text.split('\n').map((line) => line.trim());
  // A comment, or a line of some other file, must not become a secret that the cluster accepts.
  const bad = lines.findIndex((line) => line !== '' && (line.length < secretLengthMin || /^#|\s/.test(line)));
  if (bad >= 0) throw fileError(source, `line ${bad + 1} is not a secret; allowed: ${allowed}`);
  const secrets = lines.filter((line) => line !== '');
  if (secrets.length === 0) throw fileError(source, `there is no secret; allowed: ${allowed}`);
  return secrets;
}
