/** `quorate members` and `quorate replace`: change who votes in a running cluster. */
import type { Cluster } from '@quorate/cluster';
import { CodedError } from '@quorate/core';
import type { Command } from 'commander';
import { requireYes } from '../confirm.ts';
import { counted, field, wrapped } from '../layout.ts';
import { print } from '../output.ts';
import { change } from './change.ts';
import { type ClientFlags, clientCommand, type Limits, withCluster } from './client-command.ts';

interface ChangeFlags extends ClientFlags {
  readonly force?: boolean;
  readonly yes?: boolean;
}

const membersHelp = `
Members that you do not name are removed. On a terminal, the command asks first.

Start each new member first, on an empty directory. Stop a removed member only
after this command has succeeded: all shards and files then have their copies.
If it fails or is interrupted, keep all nodes running and repeat it. It fails
after 30 s without progress. Needs the full secret.

Examples:
  quorate members
  quorate members a,b,d`;

const replaceHelp = `
Start the member on an empty directory first. It catches up, and gets its vote
and its share of the data. The command succeeds when all shards and files have
their copies. If it fails, repeat it. Needs the full secret.

Example:
  quorate replace c`;

export function addMembers(program: Command): void {
  clientCommand(program, 'members')
    .description('Show the members, or add and remove some.')
    .argument('[names]', 'all members after the change, separated by commas')
    .option('--force', 'continue even if data is lost or lacks copies')
    .option('--yes', 'do not ask before removing members')
    .addHelpText('after', membersHelp)
    .action(async (names: string | undefined, flags: ChangeFlags) => {
      const result = await withCluster(flags, async (cluster, limits) => {
        const before = (await cluster.members(limits)).map(({ name }) => name);
        if (names === undefined) return { members: before, removed: [] };
        const members = names.split(',').map((name) => name.trim());
        if (flags.yes !== true && process.stdin.isTTY) await confirmRemoval(cluster, before, members, limits);
        await change(cluster, flags, limits, (options) => cluster.reconfigure({ members }, options));
        // A mere addition hands no data over, so a node whose removal was interrupted earlier may still be needed.
        const onlyAdds = members.length > before.length && before.every((name) => members.includes(name));
        const known = new Set(onlyAdds ? [] : [...before, ...Object.keys(cluster.status().nodes)]);
        return { members: members.sort(), removed: [...known].filter((name) => !members.includes(name)) };
      });
      const { members, removed } = result;
      const advice =
        removed.length === 0 ? [] : field('Removed', `${removed.join(', ')}: can be stopped now`);
      print(flags, result, [...field('Members', members.join(', ')), ...advice]);
    });
}

export function addReplace(program: Command): void {
  clientCommand(program, 'replace')
    .description('Give a member its vote back after it has lost its disk.')
    .argument('<node>', 'the member')
    .addHelpText('after', replaceHelp)
    .action(async (node: string, flags: ChangeFlags) => {
      const hadVote = await withCluster(flags, async (cluster, limits) => {
        await cluster.members(limits);
        const { epoch } = cluster.status();
        return epoch === (await change(cluster, flags, limits, (options) => cluster.replace(node, options)));
      });
      const outcome = hadVote
        ? `${node} has its vote already. To rebuild it, stop it, and start it on an empty directory first.`
        : `${node} votes again.`;
      print(flags, { replaced: node }, wrapped(outcome));
    });
}

async function confirmRemoval(
  cluster: Cluster,
  before: readonly string[],
  members: readonly string[],
  limits: Limits,
): Promise<void> {
  const leaving = before.filter((name) => !members.includes(name));
  if (leaving.length === 0) return;
  if (!process.stderr.isTTY) {
    const line = `nothing was changed: this would remove ${leaving.join(', ')}. With stderr redirected, confirm with --yes`;
    throw new CodedError('ERR_OPTION_INVALID', line);
  }
  const lines = [
    ...field('Now', before.join(', ')),
    ...field('Afterwards', members.join(', ')),
    ...field('To remove', leaving.join(', ')),
  ];
  process.stderr.write(`${lines.join('\n')}\n\n`);
  await requireYes(`remove ${counted(leaving.length, 'member')}`, limits.signal);
  const now = (await cluster.members(limits)).map(({ name }) => name);
  if (now.length === before.length && now.every((name) => before.includes(name))) return;
  const line = `nothing was changed: the members became ${now.join(', ')} while the question was open`;
  throw new CodedError('ERR_EPOCH_CHANGED', line, { members: now });
}
