/** `quorate workflows`: the runs of workflows, and their histories. */
import type { Cluster } from '@quorate/cluster';
import { printable } from '@quorate/core';
import type { WorkflowEvent } from '@quorate/services';
import type { RunFilter, RunInspector, ShownRun } from '@quorate/services/internal';
import { type Command, Option } from 'commander';
import { field, table, wrapped } from '../layout.ts';
import { print } from '../output.ts';
import { timeText, whole } from '../short-text.ts';
import { nameNeeded, withInspector } from './actor-source.ts';
import { type DataFlags, dataCommand, parseWhole, printEach, withData } from './data-command.ts';
import { changeRun, type RunChange } from './run-changes.ts';
import { durationText, eventNote, runData, runFields, runNote, statuses } from './run-text.ts';
import { parseValue, recordJson, typedJson } from './typed-json.ts';

type ListFlags = DataFlags & Partial<RunFilter> & { readonly limit?: number };
type ChangeFlags = DataFlags & {
  readonly force?: boolean;
  readonly text?: boolean;
  readonly idempotencyKey?: string;
};

const help = `
None of these needs the code of the workflow. After a change, a worker of the
app continues the run.

Examples:
  quorate workflows
  quorate workflows list checkout --status stuck
  quorate workflows get checkout order-17 --directory ./data
  quorate workflows notify checkout order-17 shipped '"parcel 5"'
  quorate workflows append chat ann message --text 'Where is my parcel?'
  quorate workflows cancel checkout order-17`;

const listHelp = `
A line has the id, the status, the start, and the run's problem, error or what
it waits for. For runs, --json prints JSON Lines.`;

const retryHelp = `
With --force, a run that is stuck at a failing undo tries it once more, and
then skips it. That undo is listed among the run's errors, and the others run.

Any other run that is stuck or waiting from then on ignores differing arguments
and entries that the code does not ask for, and runs the steps that its history
lacks. That can repeat a step which was renamed.`;

const appendHelp = `
Each call adds a round, even with an equal value. With --idempotency-key, a
repeated call adds none, and prints the same round.`;

const nameHelp = 'the key of a workflow in stateMachines';

export function addWorkflows(program: Command): void {
  const workflows = program
    .command('workflows')
    .description('Show the runs of workflows, and retry, cancel or notify them.')
    .addHelpText('after', help);
  const ofRun = (name: string, description: string): Command =>
    dataCommand(workflows, name)
      .description(description)
      .argument('<name>', nameHelp)
      .argument('<id>', 'one of its runs');

  dataCommand(workflows, 'list', { isDefault: true })
    .description('List the workflows, or the runs of one (the default).')
    .argument('[name]', nameHelp)
    .addOption(new Option('--status <status>', 'only this status').choices(statuses))
    .option('--undo-failed', 'only the runs in which an undo has failed')
    .option('--prefix <text>', 'only the runs whose ids begin with this')
    .option('--limit <n>', 'at most this many runs', parseWhole(1))
    .addHelpText('after', listHelp)
    .action((name: string | undefined, flags: ListFlags, command: Command) => {
      if (name !== undefined) return listRuns(name, flags);
      if ((flags.status ?? flags.undoFailed ?? flags.prefix ?? flags.limit) !== undefined)
        command.error('error: --status, --undo-failed, --prefix and --limit need the name of a workflow');
      return listWorkflows(flags);
    });
  ofRun('get', 'Show a run, with its history and what it waits for.')
    .option('--limit <n>', 'show this many of the latest entries', parseWhole(1), 100)
    .addHelpText('after', '\nLong values are shortened, except with --json.')
    .action(showRun);
  ofRun('retry', 'Try a stuck run now.')
    .option('--force', 'skip a failing undo, or ignore that the code differs')
    .addHelpText('after', retryHelp)
    .action((name: string, id: string, flags: ChangeFlags) =>
      change(name, id, flags, { kind: 'retry', force: flags.force }),
    );
  ofRun('cancel', 'Stop a run, and undo it.').action((name: string, id: string, flags: ChangeFlags) =>
    change(name, id, flags, { kind: 'cancel' }),
  );
  const ofNotice = (kind: 'notify' | 'append', description: string, wait: string): Command =>
    ofRun(kind, description)
      .argument('<notice>', `the name that the run passes to ${wait}`)
      .argument('[value]', 'JSON')
      .option('--text', 'pass the value as a string, as it is')
      .action((name: string, id: string, notice: string, given: string | undefined, flags: ChangeFlags) => {
        const value =
          given === undefined || flags.text ? given : parseValue(given, '. To pass a string, add --text');
        return change(name, id, flags, { kind, notice, value, idempotencyKey: flags.idempotencyKey });
      });
  ofNotice('notify', 'Set a notice of a run.', 'waitFor');
  ofNotice('append', 'Add a round to a notice of a run.', 'waitForRound')
    .option('--idempotency-key <key>', 'makes the call safe to repeat')
    .addHelpText('after', appendHelp);
  ofRun('remove', 'Delete a run that has ended. Its id can then start again.')
    .option('--force', 'also delete an unfinished run, without undoing it')
    .action((name: string, id: string, flags: ChangeFlags) =>
      change(name, id, flags, { kind: 'remove', force: flags.force }),
    );
}

async function listWorkflows(flags: DataFlags): Promise<void> {
  const { findRunningActors, findWorkflows } = await import('@quorate/services/internal');
  const found = await withData(flags, 'reads', async (source, limits) => {
    if ('stored' in source) throw nameNeeded(source, 'workflow');
    return findWorkflows(source, await findRunningActors(source, limits));
  });
  const rows = found.map((one) => [
    one.workflow,
    `${one.isEstimate ? '~' : ''}${one.runs}`,
    one.stuck,
    one.undoFailed,
  ]);
  const head = ['workflow', 'runs', 'stuck', 'undo failed'];
  print(flags, found, rows.length === 0 ? ['No workflow has runs.'] : table([head, ...rows]));
}

async function listRuns(name: string, flags: ListFlags): Promise<void> {
  const { prefix = '', status, undoFailed, limit = Number.POSITIVE_INFINITY } = flags;
  const lineOf = (run: ShownRun): string =>
    flags.json === true
      ? typedJson(runData(run))
      : [run.id, run.status, timeText(run.startedAtMs), runNote(run)].map(printable).join('\t');
  async function* found(inspector: RunInspector): AsyncGenerator<ShownRun> {
    let left = limit;
    let after: string | undefined;
    do {
      const { runs, next } = await inspector.page({ prefix, status, undoFailed }, after);
      yield* runs.slice(0, left);
      left -= runs.length;
      after = next;
    } while (after !== undefined && left > 0);
  }
  await withRuns(name, flags, (inspector) => printEach(found(inspector), lineOf));
}

function showRun(name: string, id: string, flags: DataFlags & { readonly limit: number }): Promise<void> {
  return withRuns(name, flags, async (inspector) => {
    const run = await inspector.get(id);
    const from = Math.max(0, run.entries - flags.limit);
    const [values, history] = await Promise.all([
      inspector.values(run),
      inspector.history(run, from, flags.limit),
    ]);
    if (flags.json === true)
      return printEach(
        [{ workflow: name, ...runData(run), ...values, history: history.map(runData) }],
        recordJson,
      );
    const lines = [
      ...runFields(name, run, values).flatMap((one) => field(...one)),
      '',
      ...(from === 0
        ? []
        : [`The history has ${whole(run.entries)} entries. For earlier ones, raise --limit.`]),
      ...history.flatMap(eventLines),
    ];
    await printEach(lines, String);
  });
}

function eventLines(event: WorkflowEvent): string[] {
  const { atMs, name, type, tookMs } = event;
  const [took, note] = [tookMs === undefined ? '' : ` in ${durationText(tookMs)}`, eventNote(event)];
  return wrapped(`${name} ${type}${took}${note && `: ${note}`}`, `${timeText(atMs)}  `);
}

async function withRuns(
  name: string,
  flags: DataFlags,
  use: (runs: RunInspector) => Promise<void>,
): Promise<void> {
  const { inspectRuns } = await import('@quorate/services/internal');
  await withData(flags, 'reads', (source, limits) =>
    withInspector(source, name, limits, async (actors) => {
      await use(await inspectRuns(actors));
      return {};
    }),
  );
}

async function change(name: string, id: string, flags: DataFlags, wanted: RunChange): Promise<void> {
  const { text, ...data } = await withData(flags, 'running', (source, limits) =>
    changeRun({ cluster: source as Cluster, config: flags.config, name, id }, wanted, limits),
  );
  print(flags, { workflow: name, id, ...data }, wrapped(text));
}
