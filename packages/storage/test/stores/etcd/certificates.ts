/** A certificate authority for tests, by `openssl`. */
import { execFileSync } from 'node:child_process';
import { mkdtempSync } from 'node:fs';
import { join } from 'node:path';

export interface Issued {
  readonly ca: string;
  readonly cert: string;
  readonly key: string;
}

function create(folder: string, name: string, ...flags: string[]): Omit<Issued, 'ca'> {
  const [cert, key] = [join(folder, `${name}.pem`), join(folder, `${name}.key`)];
  const request =
    'req -x509 -config /dev/null -days 2 -nodes -newkey ec -pkeyopt ec_paramgen_curve:prime256v1';
  execFileSync(
    'openssl',
    [...request.split(' '), '-subj', `/CN=${name}`, '-out', cert, '-keyout', key, ...flags],
    {
      stdio: 'pipe',
    },
  );
  return { cert, key };
}

/** @returns a function that issues a certificate for a name, valid for 127.0.0.1 */
export function authorityIn(parent: string): (name: string) => Issued {
  const folder = mkdtempSync(join(parent, 'authority-'));
  const { cert: ca, key } = create(folder, 'authority', '-addext', 'basicConstraints=critical,CA:TRUE');
  const signed = ['-CA', ca, '-CAkey', key, '-addext', 'subjectAltName=IP:127.0.0.1'];
  return (name) => ({ ca, ...create(folder, name, ...signed) });
}
