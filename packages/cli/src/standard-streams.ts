/**
 * Keeps the standard output and error from blocking the thread, so that signals and timers work while a reader stalls.
 * The streams of `process` are changed in place, because Node and the app's modules write to them too.
 */
import { fstatSync, writeFile } from 'node:fs';
import { Socket } from 'node:net';
import type { Writable } from 'node:stream';

export const { stdout, stderr } = process;

const isWindows = process.platform === 'win32';
const inThreadPool: Writable[] = [];

// Node writes synchronously to terminals, and on Windows to pipes: https://nodejs.org/api/process.html#a-note-on-process-io
// For a Windows console, see `uv__tty_write` in libuv's src/win/tty.c.
for (const stream of [stdout, stderr])
  if (stream.isTTY || (isWindows && stream instanceof Socket)) writeInThreadPool(stream);

// One terminal needs one queue, or progress and results would overtake each other.
if (stdout.isTTY && stderr.isTTY && (isWindows || fstatSync(1).rdev === fstatSync(2).rdev)) {
  stderr.write = stdout.write.bind(stdout);
  stdout.on('drain', () => stderr.emit('drain'));
}

/** A pipe becomes blocking for this process too when a child inherits it. */
export function noteStderrInherited(): void {
  if (!inThreadPool.includes(stderr)) writeInThreadPool(stderr);
}

function writeInThreadPool(stream: typeof stdout | typeof stderr): void {
  const writeDirectly = stream._write.bind(stream);
  const write: Writable['_write'] = (chunk, encoding, done) => {
    // Only libuv converts UTF-8 and escape sequences for a console (`uv__tty_write_bufs` in src/win/tty.c).
    if (isWindows && stream.isTTY && /[^\t\n -~]/.test(String(chunk))) writeDirectly(chunk, encoding, done);
    else writeFile(stream.fd, Buffer.from(chunk, encoding), done);
  };
  Object.assign(stream, { _write: write, _writev: undefined });
  inThreadPool.push(stream);
}

export function hasUnwritten(stream: Writable): boolean {
  return stream.writableLength > 0 && stream.errored === null;
}

/** An exit waits for the thread pool, where a write cannot be cancelled. */
export function isExitBlocked(): boolean {
  return inThreadPool.some(hasUnwritten);
}
