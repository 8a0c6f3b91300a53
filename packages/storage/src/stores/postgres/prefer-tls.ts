/** The mode `prefer` of libpq, which `pg` lacks: a connection is encrypted if the server admits that. */
import type { Socket } from 'node:net';
import type { Driver } from './connection.ts';

type Link = ReturnType<Driver>;
type EncryptedLink = Link & { readonly socket: Pick<Socket, 'once'> };

/** These are matched against the code, a space, and the message. An outage must not lead to plain text. */
const lacksUsableTls = /^(ERR_SSL_\w+|EPROTO) |does not support SSL/;
const refusesLogin = /^28\w{3} |SASL/;
const requiresTls = /pg_hba\.conf|(SSL|TLS)( connection is)? required|connection is insecure/;

/** Connects `encrypted`, and `plain` only if that is refused. */
export function preferTls(encrypted: EncryptedLink, plain: Link): Link {
  let link: Link = encrypted;
  let isClosed = false;
  // A server that cannot begin a handshake sends an alert right behind its consent. If both arrive together, `pg` gives
  // the same error as for an outage.
  let hasEarlyAlert = false;
  encrypted.socket.once('data', (answer: Buffer) => {
    hasEarlyAlert = answer.toString('latin1').startsWith('S\x15');
  });

  async function fallBack(first: Error & { readonly code?: string }): Promise<unknown> {
    const text = `${first.code} ${first.message}`;
    if (isClosed || !(hasEarlyAlert || lacksUsableTls.test(text) || refusesLogin.test(text))) throw first;
    link = plain;
    encrypted.socket.destroy();
    return plain.client.connect().catch((second: Error) => {
      // A server that requires TLS would otherwise hide a wrong password.
      throw refusesLogin.test(text) && requiresTls.test(second.message) ? first : second;
    });
  }

  return {
    client: {
      set password(password: string | undefined) {
        for (const { client } of [encrypted, plain]) client.password = password;
      },
      connect: () => encrypted.client.connect().catch(fallBack),
      query: (query) => link.client.query(query),
      end() {
        isClosed = true;
        return link.client.end();
      },
      on(event, listener) {
        for (const one of [encrypted, plain]) one.client.on(event, (what) => one === link && listener(what));
      },
    },
    socket: {
      get bytesRead() {
        return link.socket.bytesRead;
      },
      destroy(error) {
        isClosed = true;
        return link.socket.destroy(error);
      },
    },
  };
}
