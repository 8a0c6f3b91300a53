/**
 * The disk thread: makes one synchronous call after the other.
 *
 * It sleeps on a shared number instead of running an event loop, because waking it that way costs less than a message.
 * A disk that hangs blocks only this thread.
 *
 * It imports no package: every node has such a thread, and loading modules would take longer than the rest of its
 * start.
 */
import fs from 'node:fs';
import { parentPort, receiveMessageOnPort, workerData } from 'node:worker_threads';
import { totalBytes } from './disk-operation.ts';
import type { DiskReply, DiskRequest, DiskThreadData } from './disk-thread-message.ts';
import { GradualRemoval } from './gradual-removal.ts';

if (parentPort === null) throw new Error('the disk thread is a worker');
const port = parentPort;
const { doorbell } = workerData as DiskThreadData;
const removal = new GradualRemoval();

function perform(request: DiskRequest): unknown {
  switch (request[1]) {
    case 'open': {
      const descriptor = fs.openSync(request[2], request[3]);
      removal.openDescriptors.add(descriptor);
      return descriptor;
    }
    case 'read': {
      const [, , descriptor, into, position] = request;
      return fs.readSync(descriptor, into, 0, into.byteLength, position);
    }
    case 'write': {
      const [, , descriptor, buffers, position] = request;
      return fs.writevSync(descriptor, buffers as Uint8Array[], position);
    }
    case 'writeDurably': {
      const [, , descriptor, buffers, position] = request;
      const written = fs.writevSync(descriptor, buffers as Uint8Array[], position);
      if (written === totalBytes(buffers)) fs.fdatasyncSync(descriptor);
      return written;
    }
    case 'datasync':
      return fs.fdatasyncSync(request[2]);
    case 'sync':
      return fs.fsyncSync(request[2]);
    case 'sizeBytes':
      return fs.fstatSync(request[2]).size;
    case 'truncate':
      return fs.ftruncateSync(request[2], request[3]);
    case 'close':
      removal.openDescriptors.delete(request[2]);
      return fs.closeSync(request[2]);
    case 'list':
      return fs.readdirSync(request[2]);
    case 'isDirectory':
      return fs.statSync(request[2]).isDirectory();
    case 'makeDirectory':
      fs.mkdirSync(request[2]);
      return undefined;
    case 'rename':
      return fs.renameSync(request[2], request[3]);
    case 'remove':
      return removal.remove(request[2]);
    case 'removeDirectory':
      return fs.rmdirSync(request[2]);
    default:
      request satisfies never;
      throw new Error('no such call of a disk');
  }
}

function answer(request: DiskRequest): void {
  const [id] = request;
  let reply: DiskReply;
  try {
    reply = [id, perform(request)];
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    reply = [id, undefined, { code: code ?? 'UNKNOWN', message }];
  }
  port.postMessage(reply);
}

for (;;) {
  const rung = Atomics.load(doorbell, 0);
  for (let next = receiveMessageOnPort(port); next !== undefined; next = receiveMessageOnPort(port)) {
    answer(next.message as DiskRequest);
    removal.answered();
  }
  // Returns at once if a request has arrived since.
  if (Atomics.wait(doorbell, 0, rung, removal.sleepMsMax) === 'timed-out') removal.step();
}
