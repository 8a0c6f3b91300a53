/**
 * Named pipes, which take the place of Unix sockets on Windows.
 *
 * A pipe is in no folder, so no folder's permissions protect it. libuv creates it with the default security descriptor
 * (`pipe_alloc_accept` in `src/win/pipe.c`), which grants "read access to members of the Everyone group" (Microsoft,
 * "CreateNamedPipe"), and its name is free again once the listener has ended. So the path of the socket is a file with a
 * random token, and both ends prove that they know the token before they send anything else.
 */
import { createHmac, randomBytes, timingSafeEqual } from 'node:crypto';
import { once } from 'node:events';
import { readFile, writeFile } from 'node:fs/promises';
import { connect, createServer, type Socket } from 'node:net';
import { systemClock } from '../async/clock.ts';
import type { ByteStream } from './byte-stream.ts';
import { helloTimeoutMs } from './hello.ts';
import { SocketStream } from './socket-stream.ts';

/** The length of a token, a challenge and a proof. */
const partBytes = 32;
const pipePrefix = '\\\\.\\pipe\\quorate-';
const rereadMs = 100;

type Role = 'listener' | 'dialler';

/** As `listenAt`, except that `close` leaves the file to the owner of its folder. @param prefix the start of the pipe's name */
export async function listenOnPipe(
  path: string,
  onStream: (stream: ByteStream) => void,
  prefix = pipePrefix,
): Promise<{ close(): void }> {
  const token = randomBytes(partBytes);
  const pending = new Set<Socket>();
  const server = createServer((socket) => {
    pending.add(socket);
    authenticate(socket, token, 'listener')
      .finally(() => pending.delete(socket))
      .then(onStream, () => undefined);
  });
  // A later error is a failed accept, which only concerns that one dialler.
  server.on('error', () => undefined);
  await once(server.listen({ path: pipeOf(prefix, token), exclusive: true }), 'listening');
  await writeFile(path, token, { flag: 'wx' }).catch((error: unknown) => {
    server.close();
    throw error;
  });
  return {
    close() {
      server.close();
      for (const socket of pending) socket.destroy();
    },
  };
}

/** As `connectTo`. */
export async function connectToPipe(path: string, prefix = pipePrefix): Promise<ByteStream> {
  const token = await readFile(path).catch(async (error: NodeJS.ErrnoException) => {
    if (error.code !== 'EPERM') throw error;
    // Access is also denied to a file that is being deleted (Microsoft, "DeleteFile function").
    await new Promise<void>((resolve) => systemClock.after(rereadMs, resolve));
    return readFile(path);
  });
  // Anyone could prove an empty token, which is what a listener leaves if it is killed before it has written the file.
  if (token.length !== partBytes) throw failure('ECONNREFUSED', `${path} does not contain a token`);
  return authenticate(connect({ path: pipeOf(prefix, token) }), token, 'dialler');
}

function pipeOf(prefix: string, token: Buffer): string {
  return prefix + createHmac('sha256', token).update('name').digest('hex').slice(0, 32);
}

/** Each end sends a challenge and then a proof. A proof covers its sender's role, so it cannot be sent back. */
function authenticate(socket: Socket, token: Buffer, role: Role): Promise<ByteStream> {
  const proofOf = (sender: Role, ...challenges: Buffer[]): Buffer =>
    createHmac('sha256', token).update(sender).update(Buffer.concat(challenges)).digest();
  const ours = randomBytes(partBytes);
  let received = Buffer.alloc(0);
  return new Promise((resolve, reject) => {
    const fail = (error: Error): void => {
      timer.cancel();
      socket.destroy();
      reject(error);
    };
    const timer = systemClock.after(helloTimeoutMs, () =>
      fail(failure('EAGAIN', 'the pipe does not answer')),
    );
    const onClose = (): void => fail(failure('ECONNRESET', 'the other end closed the pipe'));
    const onData = (bytes: Buffer): void => {
      const hasProved = received.length >= partBytes;
      received = Buffer.concat([received, bytes]);
      if (received.length < partBytes) return;
      const theirs = received.subarray(0, partBytes);
      if (!hasProved) socket.write(proofOf(role, ours, theirs));
      if (received.length < 2 * partBytes) return;
      const expected = proofOf(role === 'listener' ? 'dialler' : 'listener', theirs, ours);
      if (!timingSafeEqual(received.subarray(partBytes, 2 * partBytes), expected)) {
        fail(failure('ECONNREFUSED', 'the other end of the pipe does not know the token'));
        return;
      }
      timer.cancel();
      socket.off('data', onData).off('close', onClose).off('error', fail);
      resolve(new SocketStream(socket));
      socket.unshift(received.subarray(2 * partBytes));
    };
    socket.on('data', onData).on('close', onClose).on('error', fail).write(ours);
  });
}

/** Callers get the codes that a Unix socket would give them. */
function failure(code: string, reason: string): Error {
  return Object.assign(new Error(`${code}: ${reason}`), { code });
}
