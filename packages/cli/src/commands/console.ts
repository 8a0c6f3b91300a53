/** `quorate console`: its arguments and its help. The folder `console/` does the work. */
import { CodedError } from '@quorate/core';
import { type Command, InvalidArgumentError, Option } from 'commander';
import { type DataFlags, dataCommand, unlessInterrupted } from '../data/data-command.ts';
import { endingSignal } from '../ending-signal.ts';
import { print } from '../output.ts';

interface ConsoleFlags extends DataFlags {
  readonly port?: number;
  readonly write?: boolean;
  readonly demo?: boolean;
  readonly algorithm?: readonly string[];
}

const help = `
Prints a URL, and serves the page until Ctrl-C. It listens on 127.0.0.1 only,
and the URL contains the token that gives access.

Examples:
  quorate console --demo
  quorate console --demo --algorithm ./my-protocol.js
  quorate console --directory ./data
  quorate console --config /etc/quorate/quorate.json --port 7402 --write`;

export function addConsole(program: Command): void {
  const demo = new Option('--demo', 'start five temporary nodes under load, with faults');
  dataCommand(program, 'console')
    .description('Watch a running cluster in a browser.')
    .option('--port <port>', 'the port of the page (default: a free one)', parsePort)
    .option('--write', 'allow changes to keys, jobs, runs, messages, the inbox and the leader')
    .addOption(demo.conflicts(['config', 'directory', 'timeout']))
    .option(
      '--algorithm <path>',
      "with --demo: omni-paxos, quepaxa or a protocol's module to add; repeatable, and the first one starts",
      (path: string, earlier: readonly string[] = []) => [...earlier, path],
    )
    .addHelpText('after', help)
    .action(run);
}

async function run(flags: ConsoleFlags): Promise<void> {
  const { port = 0, demo = false, write = false, algorithm: algorithms = [] } = flags;
  if (!demo && algorithms.length > 0) throw new CodedError('ERR_OPTION_INVALID', '--algorithm needs --demo');
  const access = demo ? 'Demo' : `Console (${write ? 'changes allowed' : 'read-only'})`;
  const serving = {
    port,
    signal: endingSignal(),
    onListening: (url: string) => print(flags, { url }, [`${access}: ${url}`, 'Press Ctrl-C to stop.']),
  };
  if (demo) {
    const { runDemo } = await import('../console/demo/demo.ts');
    await runDemo(algorithms, serving).catch(unlessInterrupted);
  } else {
    const { attachConsole } = await import('../console/server/attach.ts');
    await attachConsole(flags, write, serving).catch(unlessInterrupted);
  }
}

function parsePort(text: string): number {
  if (/^\d{1,5}$/.test(text) && Number(text) <= 65_535) return Number(text);
  throw new InvalidArgumentError('Allowed: a whole number in 0..65535.');
}
