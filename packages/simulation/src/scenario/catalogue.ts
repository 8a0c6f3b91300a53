/** The catalogue: every scenario there is, as files beside the sources. */

import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { optionInvalid } from '@quorate/core';
import { decodeTranscript, renderTranscript, type Transcript } from './transcript.ts';

const folder = new URL('../../scenarios/', import.meta.url);
const extension = '.txt';

/** Returns the names of all scenarios, sorted by number. */
export function scenarioNames(): readonly string[] {
  return readdirSync(folder)
    .filter((file) => file.endsWith(extension))
    .map((file) => file.slice(0, -extension.length))
    .sort();
}

/**
 * Reads the transcript of a scenario.
 * @throws CodedError `ERR_OPTION_INVALID` if the scenario does not exist or its file is malformed.
 */
export function readScenario(name: string): Transcript {
  if (!scenarioNames().includes(name)) throw optionInvalid('scenario', name, scenarioNames().join(', '));
  return decodeTranscript(name, readFileSync(new URL(`${name}${extension}`, folder)));
}

/** Overwrites the expected outputs in a scenario's file. Review the diff afterwards. */
export function rewriteScenario(transcript: Transcript, outputs: readonly (readonly string[])[]): void {
  writeFileSync(new URL(`${transcript.name}${extension}`, folder), renderTranscript(transcript, outputs));
}
