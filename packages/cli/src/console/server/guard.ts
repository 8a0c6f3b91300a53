/** Decides which requests the console answers. Any web page and any local user can send requests to its port. */
import { createHash, timingSafeEqual } from 'node:crypto';
import type { IncomingMessage } from 'node:http';

/** Sent with every response. */
export const securityHeaders = {
  'content-security-policy': [
    "default-src 'none'",
    "script-src 'self'",
    "style-src 'self'",
    "img-src 'self'",
    "connect-src 'self'",
    "base-uri 'none'",
    "form-action 'none'",
    "frame-ancestors 'none'",
    // The browser then throws on any attempt to turn a string into markup.
    "require-trusted-types-for 'script'",
  ].join('; '),
  // The token is part of every URL.
  'referrer-policy': 'no-referrer',
  'cache-control': 'no-store',
  'x-content-type-options': 'nosniff',
  'cross-origin-opener-policy': 'same-origin',
  'cross-origin-resource-policy': 'same-origin',
};

export class HttpError extends Error {
  readonly status: number;

  constructor(status: number, message: string) {
    super(message);
    this.status = status;
  }
}

/** @returns the path and query that follow `/TOKEN`. @throws HttpError */
export function admit({ method, url = '', headers, socket }: IncomingMessage, token: string): string {
  const { host = '', origin } = headers;
  // A page of another site can make its own name resolve to 127.0.0.1. Browsers leave out the default port.
  const [, port = '80'] = host.split(':');
  if (!/^(127\.0\.0\.1|localhost)(:\d+)?$/.test(host) || Number(port) !== socket.localPort)
    throw new HttpError(
      403,
      `wrong Host; allowed: 127.0.0.1:${socket.localPort}, localhost:${socket.localPort}`,
    );
  // Browsers send an Origin with every POST.
  if (origin === undefined ? method === 'POST' : origin !== `http://${host}`)
    throw new HttpError(403, `wrong Origin; allowed: http://${host}`);
  const [, given = '', rest = ''] = /^\/([^/?]*)(.*)$/.exec(url) ?? [];
  if (!timingSafeEqual(digestOf(given), digestOf(token)))
    throw new HttpError(403, 'wrong token; open the URL that quorate console has printed');
  return rest;
}

/** Digests have equal lengths, which a comparison in constant time needs. */
function digestOf(text: string): Buffer {
  return createHash('sha256').update(text).digest();
}
