/** Parses PEM files, and writes what it has found for OpenSSL, which silently stops at anything that it cannot read. */
import { X509Certificate } from 'node:crypto';
import { systemClock } from '../async/clock.ts';
import { utf8Text } from '../utf8.ts';

export const serverAuth = '1.3.6.1.5.5.7.3.1';
export const clientAuth = '1.3.6.1.5.5.7.3.2';
const usagesInDer = [
  [serverAuth, '06082b06010505070301'],
  [clientAuth, '06082b06010505070302'],
] as const;

export interface PemCertificate {
  readonly certificate: X509Certificate;
  /** Unlike `certificate.toString()`, it keeps the trust settings of a `TRUSTED CERTIFICATE`. */
  readonly block: string;
}

/** Makes the error from the end of a sentence about the file. */
type Invalid = (problem: string) => Error;

/** The advice names the format too, because a file that is not text is often DER or PKCS #12. */
export function pemText(bytes: Uint8Array, invalid: Invalid): string {
  return utf8Text(bytes, (problem) => invalid(`${problem}, in PEM format`));
}

/**
 * Each complete block ends with a line break, even if it was joined to the next without one. As in OpenSSL, other text
 * before `-----BEGIN` on its line, such as `#`, disables a block.
 */
export function pemBlocksIn(text: string): string[] {
  return text
    .split(/(?=-----BEGIN )(?<=(?:^|-----END [^-]+-----)\s*)/m)
    .filter((block) => block.startsWith('-----BEGIN '))
    .map((block) => block.replace(/(-----END [^-]+-----).*/s, '$1\n'));
}

/** @throws if there is none, or if one of them is incomplete or damaged */
export function pemCertificatesIn(text: string, invalid: Invalid): [PemCertificate, ...PemCertificate[]] {
  const blocks = pemBlocksIn(text).filter((block) => /^-----BEGIN (TRUSTED |X509 )?CERT/.test(block));
  const [first, ...others] = blocks.map((block) => {
    try {
      return { certificate: new X509Certificate(block), block };
    } catch {
      throw invalid('has an incomplete or damaged certificate');
    }
  });
  if (first === undefined) throw invalid('has no certificate in PEM format');
  return [first, ...others];
}

/** Whether a chain ends at this certificate of `authorities`: it is a root, or an authority whose issuer is not listed. */
export function isAnchor(certificate: X509Certificate, authorities: readonly PemCertificate[]): boolean {
  const listed = authorities.map((one) => one.certificate);
  if (!listed.some(({ raw }) => raw.equals(certificate.raw))) return false;
  if (certificate.subject === certificate.issuer) return true;
  return certificate.ca && !listed.some((one) => certificate.checkIssued(one));
}

/** The option `ca` of Node's TLS, with which an intermediate authority is trusted without its root. */
export function trustOf(authorities: readonly PemCertificate[]): string {
  const blocks = authorities.map(({ certificate, block }) => {
    const isTrusted = certificate.subject === certificate.issuer || block.startsWith('-----BEGIN TRUSTED');
    // OpenSSL does not check the dates of an anchor that is not a root.
    const hasExpired = Date.parse(certificate.validTo) < systemClock.wallMs();
    return isTrusted || hasExpired || !isAnchor(certificate, authorities) ? block : withTrust(certificate);
  });
  return blocks.join('');
}

/** Does what `openssl x509 -addtrust` does. Trust settings override extended key usages, so they repeat them. */
function withTrust(certificate: X509Certificate): string {
  const usages = usagesInDer.filter(([usage]) => certificate.keyUsage?.includes(usage) ?? true);
  if (usages.length === 0) return certificate.toString();
  const list = Buffer.from(usages.map(([, der]) => der).join(''), 'hex');
  const sequences = Buffer.from([0x30, list.length + 2, 0x30, list.length]);
  const lines = Buffer.concat([certificate.raw, sequences, list])
    .toString('base64')
    .replaceAll(/.{1,64}/g, '$&\n');
  return `-----BEGIN TRUSTED CERTIFICATE-----\n${lines}-----END TRUSTED CERTIFICATE-----\n`;
}
