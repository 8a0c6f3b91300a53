/** The options that replace the workload by an app's own state machine. */
import { optionInvalid } from '@quorate/core';
import { option } from '../../platform/options.ts';
import { type AppModules, requireLoadable } from './app-modules.ts';

export interface AppFlags {
  readonly stateMachine?: string;
  readonly commands?: string;
}

/** The options that only the built-in workloads use. */
const notForApps = ['workload', 'payload', 'keys', 'zipf', 'cas', 'history', 'shards', 'replicas'];

const forQueries = ['reads', 'consistency', 'spread'];

export const appOptions = () => [
  option('--state-machine <file>', 'measure your own state machine; needs --commands', (_, path) => path),
  option('--commands <file>', 'module whose default export returns the next command', (_, path) => path),
];

/** @throws CodedError `ERR_OPTION_INVALID`, `ERR_MODULE_INVALID` */
export async function checkedApp(
  { stateMachine, commands }: AppFlags,
  isGiven: (option: string) => boolean,
): Promise<AppModules | undefined> {
  if (stateMachine === undefined && commands === undefined) return undefined;
  if (stateMachine === undefined) throw optionInvalid('--commands', commands, 'only with --state-machine');
  if (commands === undefined) throw optionInvalid('--state-machine', stateMachine, 'only with --commands');
  const unused = notForApps.find(isGiven);
  if (unused !== undefined)
    throw optionInvalid(
      '--state-machine',
      stateMachine,
      `only without --${unused}, which is for the built-in workloads`,
    );
  const app = { stateMachine, commands };
  const { hasQueries } = await requireLoadable(app);
  const readOption = hasQueries ? undefined : forQueries.find(isGiven);
  if (readOption !== undefined)
    throw optionInvalid(
      '--commands',
      commands,
      `with --${readOption}, a module that exports a function "query"`,
    );
  return app;
}
