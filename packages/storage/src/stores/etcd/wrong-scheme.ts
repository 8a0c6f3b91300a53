/**
 * Finds out whether an endpoint has `http` in place of `https`, or the reverse. etcd just closes such a connection, as a
 * proxy does whose members are down, so gRPC's error cannot tell a start whether waiting will help.
 */
import { get } from 'node:http';
import { connect } from 'node:tls';

const answerMsMax = 1_000;

interface Address {
  readonly host: string;
  readonly port: number;
  readonly signal: AbortSignal;
}

/** Sends no credentials and no data. @returns what is wrong, if the endpoint answers only in the other scheme */
export async function describeWrongScheme(
  endpoint: string,
  signal: AbortSignal,
): Promise<string | undefined> {
  const { protocol, hostname, port } = new URL(endpoint);
  const isSecure = protocol === 'https:';
  const address = {
    host: hostname.replace(/^\[|\]$/g, ''),
    port: Number(port || (isSecure ? 443 : 80)),
    signal,
  };
  const [speaksOwn, speaksOther] = isSecure ? [speaksTls, speaksHttp] : [speaksHttp, speaksTls];
  // One port can serve both schemes, and may have come up since the failure. So the own scheme is tried last.
  if ((await speaksOther(address)) !== true || (await speaksOwn(address)) !== false) return undefined;
  return isSecure ? 'the member does not use TLS' : 'the member requires TLS';
}

/** Undefined if there was no answer in time. */
function speaksTls(address: Address): Promise<boolean | undefined> {
  return new Promise((resolve) => {
    // Nothing is sent or believed after the handshake, so the certificate does not matter.
    const socket = connect({ ...address, rejectUnauthorized: false, timeout: answerMsMax });
    const end = (answer: boolean | undefined): void => {
      resolve(answer);
      socket.destroy();
    };
    socket.on('secureConnect', () => end(true));
    socket.on('timeout', () => end(undefined));
    // A member that demands a client certificate may end the handshake with an alert.
    socket.on('error', ({ message }: Error) => end(/\balert\b/.test(message)));
  });
}

/** Undefined if there was no answer in time. */
function speaksHttp(address: Address): Promise<boolean | undefined> {
  return new Promise((resolve) => {
    const request = get({ ...address, path: '/version', agent: false, timeout: answerMsMax });
    const end = (answer: boolean | undefined): void => {
      resolve(answer);
      request.destroy();
    };
    // Servers of TLS answer a plain request with the status 400, if at all.
    request.on('response', ({ statusCode }) => end(statusCode !== 400));
    request.on('timeout', () => end(undefined));
    request.on('error', () => end(false));
  });
}
