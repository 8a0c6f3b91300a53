/** The vocabulary of scenarios: every verb there is. */
import { optionInvalid } from '@quorate/core';
import type { ScenarioRunner } from './scenario-runner.ts';
import type { Verb } from './verb.ts';
import { clientVerbs } from './verbs/clients.ts';
import { clusterVerbs } from './verbs/cluster.ts';
import { diskVerbs } from './verbs/disks.ts';
import { epochVerbs } from './verbs/epochs.ts';
import { expectationVerbs } from './verbs/expectations.ts';
import { leadershipVerbs } from './verbs/leadership.ts';
import { linkVerbs } from './verbs/links.ts';
import { logVerbs } from './verbs/logs.ts';
import { nodeVerbs } from './verbs/nodes.ts';
import { orderVerbs } from './verbs/orders.ts';

/** When two forms match a command, the one with more fixed words is meant: so those come first. */
const verbs: readonly Verb[] = [
  clusterVerbs,
  leadershipVerbs,
  clientVerbs,
  linkVerbs,
  logVerbs,
  nodeVerbs,
  diskVerbs,
  epochVerbs,
  orderVerbs,
  expectationVerbs,
]
  .flat()
  .sort((a, b) => fixedWords(b) - fixedWords(a));

function fixedWords({ form }: Verb): number {
  return form.split(' ').filter((word) => !/^[A-Z]+$/.test(word)).length;
}

/** The syntax of each scenario command, for display. */
export const commandForms: readonly string[] = verbs.map(({ form }) => form).sort();

/** Carries out one command. @throws CodedError ERR_OPTION_INVALID when it is none */
export async function perform(runner: ScenarioRunner, text: string): Promise<void> {
  const [, client = '1', command = text] = /^client (\d+): (.*)$/.exec(text) ?? [];
  runner.speaker = client;
  for (const { pattern, run } of verbs) {
    const match = pattern.exec(command);
    if (match === null) continue;
    await run(runner, match.groups ?? {});
    return;
  }
  throw optionInvalid('command', command, 'one of the verbs of scenario/vocabulary.ts');
}
