// @module-tag slow
/**
 * Plays every scenario under every protocol that it names: all expectations hold, and the output is that of the
 * transcript. The guards of `planted-guards.mocking.test.ts` stay in, so this is also its counter-check.
 * `quorate-bench sim --scenario NAME --rewrite` writes the output anew.
 */
import { describe, expect, test } from 'vitest';
import { readScenario, scenarioNames } from '../src/scenario/catalogue.ts';
import { firstDifference, playTranscript } from '../src/scenario/play.ts';
import { renderTranscript } from '../src/scenario/transcript.ts';
import { plantedGuards } from './guards/planted-guards.ts';

const transcripts = scenarioNames().map((name) => readScenario(name));

const plays = new Map<string, ReturnType<typeof playTranscript>>();

/** Two tests judge each play. */
function playOnce(scenario: string, algorithm: string): ReturnType<typeof playTranscript> {
  const key = `${scenario} ${algorithm}`;
  const play = plays.get(key) ?? playTranscript(readScenario(scenario), algorithm);
  plays.set(key, play);
  return play;
}

test('there are scenarios', () => expect(transcripts.length).toBeGreaterThan(4));

describe.each(transcripts.map((transcript) => [transcript.title, transcript] as const))(
  '%s',
  (_, transcript) => {
    test.each(transcript.protocols)('%s', async (algorithm) => {
      const played = await playOnce(transcript.name, algorithm);
      expect(played.failure).toBeUndefined();
      expect(firstDifference(transcript, played)).toBeUndefined();
    });

    test('is written as a rewrite would write it', () => {
      const outputs = transcript.blocks.map(({ output }) => output);
      expect(renderTranscript(transcript, outputs).split('\n')).toEqual(transcript.text.split('\n'));
    });
  },
);

test.each([...new Set(plantedGuards.map(({ scenario }) => scenario))])(
  '%s with all guards',
  async (scenario) => {
    for (const protocol of readScenario(scenario).protocols) {
      const { failure } = await playOnce(scenario, protocol);
      expect({ protocol, failure }).toEqual({ protocol, failure: undefined });
    }
  },
);
