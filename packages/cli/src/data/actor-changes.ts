/** The options of `quorate actors` that call, replace, remove and reindex actors. */
import type { Cluster } from '@quorate/cluster';
import { isRecord } from '@quorate/core/internal';
import type { ShownActor } from '@quorate/services/internal';
import { type Command, Option } from 'commander';
import { fileError } from '../config/text-file.ts';
import { wrapped } from '../layout.ts';
import { type DataFlags, parseWhole, withData } from './data-command.ts';
import { textOf } from './input.ts';
import { parseValue, typedJson } from './typed-json.ts';

export interface ChangeFlags extends DataFlags {
  readonly call?: string;
  readonly idempotencyKey?: string;
  readonly set?: string;
  readonly remove?: boolean;
  readonly ifRevision?: number;
  readonly migrations?: number;
  readonly reindex?: boolean;
}

export type Output = readonly [json: unknown, lines: readonly string[]];

interface Operands {
  readonly name: string | undefined;
  readonly id: string | undefined;
  readonly args: readonly string[];
}

/** A state has at most 1 MiB, but its JSON can be much longer. */
const fileLengthMax = 32 * 2 ** 20;
const modes = ['call', 'set', 'remove', 'reindex', 'drop', 'prefix', 'collection'];

export function addChangeOptions(command: Command): void {
  for (const option of [
    new Option('--call <method>', 'call this method of the actor with the arguments'),
    new Option('--set <file>', 'replace its state with this JSON; - is the standard input'),
    new Option('--remove', 'remove it with its timers and collections'),
    new Option('--reindex', 'have the app build the indexes of the definition again'),
  ])
    command.addOption(option.conflicts(modes.filter((mode) => mode !== option.name())));
  command
    .option('--idempotency-key <key>', 'makes --call safe to repeat')
    .option('--if-revision <n>', 'the revision that --set or --remove replaces', parseWhole(0))
    .option('--migrations <n>', 'how many the state of --set has had (default: unchanged)', parseWhole(0));
}

/** @returns undefined if the flags ask for none of these changes */
export async function changeActors(
  operands: Operands,
  flags: ChangeFlags,
  command: Command,
): Promise<Output | undefined> {
  const misuse = misuseOf(operands, flags);
  if (misuse !== undefined) command.error(`error: ${misuse}`);
  const { name, id = '' } = operands;
  const { call, set, remove, reindex = false, ifRevision: revision = 0 } = flags;
  if (name === undefined || !(reindex || remove || (call ?? set) !== undefined)) return undefined;
  const args = operands.args.map((text) => parseValue(text, `. A string needs quotes, as in '"text"'`));
  const state = set === undefined ? undefined : await stateIn(set, name, id);
  return withData(flags, 'running', async (source, limits) => {
    const cluster = source as Cluster;
    const { editActors } = await import('@quorate/services/internal');
    const edit = (purpose: Parameters<typeof editActors>[2]) => editActors(cluster, name, purpose, limits);
    if (reindex) return showReindexed(name, await (await edit('reindex')).reindex());
    if (call !== undefined) {
      const result = await (await edit('call')).call(cluster, [id, call, args], flags.idempotencyKey);
      return result === undefined ? [{}, []] : [{ result }, [typedJson(result)]];
    }
    const editor = await edit('repair');
    if (remove) return showFormer(name, id, 'is removed', await editor.remove(id, revision));
    return showFormer(name, id, 'has the new state', await editor.set(id, revision, state, flags.migrations));
  });
}

function misuseOf({ name, id, args }: Operands, flags: ChangeFlags): string | undefined {
  const isRepair = flags.set !== undefined || flags.remove === true;
  if (flags.call === undefined && args.length > 0)
    return 'too many arguments: only --call takes more than a name and an id';
  if (flags.call === undefined && flags.idempotencyKey !== undefined) return '--idempotency-key needs --call';
  if (flags.set === undefined && flags.migrations !== undefined) return '--migrations needs --set';
  if ((isRepair || flags.call !== undefined) && id === undefined)
    return '--call, --set and --remove need a definition and an id';
  if (flags.reindex && (name === undefined || id !== undefined))
    return '--reindex needs the name of a definition, and no id';
  if (isRepair === (flags.ifRevision !== undefined)) return undefined;
  return isRepair
    ? '--set and --remove need --if-revision with the revision that `quorate actors NAME ID` shows'
    : '--if-revision needs --set or --remove';
}

async function stateIn(path: string, name: string, id: string): Promise<unknown> {
  let text = '';
  for await (const chunk of textOf(path)) {
    text += chunk;
    if (text.length > fileLengthMax)
      throw fileError(path, `it is too long; allowed: up to ${fileLengthMax} characters`);
  }
  const state = parseValue(text, '');
  if (
    isRecord(state) &&
    state['name'] === name &&
    state['id'] === id &&
    'state' in state &&
    'revision' in state
  )
    throw fileError(path, 'it has the whole output of --json; allowed: only the value of its field state');
  return state;
}

/** The state is not wrapped, so that `--set` can take it back. */
function showFormer(name: string, id: string, outcome: string, former: ShownActor | undefined): Output {
  const [before, ...state] =
    former === undefined
      ? ['It did not exist before.']
      : [`Its former state, for --migrations ${former.migrations}:`, typedJson(former.state)];
  return [
    { name, id, ...former },
    [...wrapped(`Actor ${typedJson(id)} of ${name} ${outcome}. ${before}`), ...state],
  ];
}

function showReindexed(name: string, indexes: readonly string[]): Output {
  const line = `The app builds these indexes of ${name} again at its next query, or within an hour: ${indexes.join(', ')}. Their queries wait until that has ended.`;
  return [{ name, indexes }, wrapped(line)];
}
