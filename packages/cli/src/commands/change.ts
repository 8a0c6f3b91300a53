/** What the commands that start a new epoch have in common. */
import type { ChangeOptions, ChangeProgress, Cluster } from '@quorate/cluster';
import { CodedError } from '@quorate/core';
import { errorText } from '../output.ts';
import { ProgressLine } from '../progress.ts';
import type { Limits } from './client-command.ts';

const phaseNames = {
  copy: 'Copying',
  'catch-up': 'Catching up in group',
  leave: 'Handing over',
  fill: 'Filling',
} as const satisfies Record<ChangeProgress['phase'], string>;

/** Shows the progress and the warnings of a change, and words its errors for the command line. */
export async function change(
  cluster: Cluster,
  { force = false }: { readonly force?: boolean },
  limits: Limits,
  run: (options: ChangeOptions) => Promise<number>,
): Promise<number> {
  using progress = new ProgressLine();
  cluster.on('warning', ({ message }) => {
    progress.clear();
    process.stderr.write(errorText(`warning: ${message}`));
  });
  const onProgress = ({ phase, name, done, total }: ChangeProgress): void =>
    progress.show(
      phase === 'catch-up' && name === '0'
        ? 'Catching up in the default group'
        : `${phaseNames[phase]} ${name}`,
      done,
      total,
    );
  return await run({ ...limits, force, onProgress }).catch((error: unknown) => {
    if (!(error instanceof CodedError)) throw error;
    const line = error.message.replaceAll('force: true', '--force').replaceAll('call replace()', 'run this');
    const advice =
      error.code === 'ERR_OUTCOME_UNKNOWN' && !('strandedGroups' in error.details)
        ? '. Keep all nodes running, and repeat this command'
        : '';
    throw new CodedError(error.code, line + advice, error.details);
  });
}
