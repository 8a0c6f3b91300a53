/**
 * A history file: one JSON event a line, or one array of them, in real-time order.
 *
 * `{"process":0,"type":"invoke","f":"write","key":"k","value":3}` and later, for the same process,
 * `{"process":0,"type":"ok","f":"write","key":"k"}`. The fields: {@link HistoryEvent}.
 */
import { createReadStream } from 'node:fs';
import { open } from 'node:fs/promises';
import { CodedError } from '@quorate/core';
import { utf8Chunks } from '@quorate/core/internal';
import { type History, NEVER, operationAt } from './history.ts';
import type { HistoryEvent } from './history-event.ts';
import { HistoryParser } from './history-parser.ts';

/** How much text {@link historyText} yields at a time, about. */
const chunkCharacters = 2 ** 16;

/**
 * Parses the text of a history file.
 * @throws CodedError `ERR_HISTORY_INVALID`, with the line and the reason.
 */
export function parseHistory(text: string): History {
  const parser = new HistoryParser();
  parser.push(text);
  return parser.end();
}

/**
 * Reads a history file in UTF-8. The file is streamed, so its text need not fit in memory.
 * @throws CodedError `ERR_HISTORY_INVALID`, with the line, or with the path if the file is not UTF-8. File system errors
 * are passed through unchanged.
 */
export async function readHistoryFile(path: string): Promise<History> {
  const parser = new HistoryParser();
  const chunks = createReadStream(path, { highWaterMark: 2 ** 20 });
  const invalid = (problem: string): Error =>
    new CodedError('ERR_HISTORY_INVALID', `${path} ${problem}`, { path });
  for await (const text of utf8Chunks(chunks, invalid)) parser.push(text);
  return parser.end();
}

/** Yields the text of a history file in chunks. */
export function* historyText(history: History): Generator<string> {
  const operationOfEvent = new Int32Array(history.eventCount);
  for (let operation = 0; operation < history.invokedAt.length; operation++) {
    operationOfEvent[history.invokedAt[operation] as number] = operation;
    const completedAt = history.completedAt[operation] as number;
    if (completedAt !== NEVER) operationOfEvent[completedAt] = operation;
  }
  let chunk = '';
  for (let event = 0; event < operationOfEvent.length; event++) {
    const operation = operationOfEvent[event] as number;
    const isInvocation = history.invokedAt[operation] === event;
    chunk += `${JSON.stringify(eventOf(history, operation, isInvocation))}\n`;
    if (chunk.length < chunkCharacters) continue;
    yield chunk;
    chunk = '';
  }
  if (chunk !== '') yield chunk;
}

function eventOf(history: History, operation: number, isInvocation: boolean): HistoryEvent {
  const { process, f, key, value, result, outcome } = operationAt(history, operation);
  if (isInvocation || outcome === 'open') return { process, type: 'invoke', f, key, value };
  return { process, type: outcome, f, key, result };
}

/** Writes a history to `path`, replacing any existing file. File system errors are passed through unchanged. */
export async function writeHistoryFile(path: string, history: History): Promise<void> {
  const file = await open(path, 'w');
  try {
    for (const chunk of historyText(history)) await file.write(chunk);
  } finally {
    await file.close();
  }
}
