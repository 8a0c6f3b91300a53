/**
 * The process between `quorate lock` and its command. It ends the command when the lease that it was last told of runs
 * out, so that this also happens if `quorate lock` is stopped or killed.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { constants } from 'node:os';
import { ProcessGroup } from './process-group.ts';
import { type Exit, graceMs, type Launch, machineTimeMs, type Order, type Report } from './protocol.ts';
import { batchArguments, systemProgram } from './windows-command.ts';

const noticeAfterMs = 1_000;
const findEveryMs = 500;

let group: ProcessGroup | undefined;
let leaseTimer: NodeJS.Timeout | undefined;
let isLost = false;

// A terminal or a service manager signals all processes, and this one has to outlive the command.
for (const name of ['SIGINT', 'SIGTERM', 'SIGHUP', 'SIGQUIT', 'SIGTSTP', 'SIGTTIN', 'SIGTTOU', 'SIGBREAK'])
  process.on(name, () => undefined);
process.on('disconnect', endCommand);
process.on('message', async (order: Order) => {
  if (order.type === 'lease') return noteLease(order.untilMs - machineTimeMs());
  if (order.type === 'signal') return group?.signal(order.name);
  const exit = isLost || !process.connected ? { code: 1 } : await run(order.launch);
  group = undefined;
  report({ type: 'ended', ...exit, isLost }, () => process.exit());
});

function report(message: Report, done = (): void => undefined): void {
  process.send?.(message, done);
}

function noticeIn(delayMs: number, text: string): void {
  setTimeout(() => {
    const pids = group
      ?.find()
      .flatMap(({ pid, hasExited }) => (hasExited ? [] : [pid]))
      .join(', ');
    report({ type: 'notice', message: pids ? `${text} (${pids})` : text });
  }, delayMs);
}

function noteLease(leftMs: number): void {
  clearTimeout(leaseTimer);
  if (leftMs > 0) leaseTimer = setTimeout(endCommand, leftMs);
  else endCommand();
}

function endCommand(): void {
  if (isLost) return;
  isLost = true;
  group?.signal('SIGTERM');
  // After Ctrl-Z, the command has to continue before it can handle the signal.
  group?.signal('SIGCONT');
  setTimeout(() => group?.signal('SIGKILL'), graceMs);
  noticeIn(graceMs + noticeAfterMs, 'warning: the lock is lost, but the command could not be killed');
}

async function run(launch: Launch): Promise<Exit> {
  let exit: [code: number | null, signal: NodeJS.Signals];
  try {
    const child = start(launch);
    if (child.pid !== undefined) {
      group = new ProcessGroup(child.pid, launch);
      // A descendant without the marker can only be found while its parent runs.
      if (launch.scope === 'descendants') setInterval(() => group?.find(), findEveryMs);
      report({ type: 'started', pid: child.pid });
    }
    exit = (await once(child, 'exit')) as typeof exit;
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    const reason = code === 'ENOENT' ? 'it does not exist' : message;
    report({ type: 'notice', message: `cannot run ${launch.command[0]}: ${reason}` });
    return { code: code === 'ENOENT' ? 127 : 126 };
  }
  group?.noteExit();
  noticeIn(noticeAfterMs, 'the command has exited; waiting for the processes that it started');
  await group?.ended();
  const [code, signal] = exit;
  return code === null ? { code: 128 + constants.signals[signal], signal } : { code };
}

function start({ command, env: inherited, scope, marker }: Launch): ChildProcess {
  const env = scope === 'descendants' ? { ...inherited, [marker]: '1' } : inherited;
  const [program = '', ...given] = command;
  if (process.platform !== 'win32')
    return spawn(program, given, { stdio: 'inherit', env, detached: scope === 'session' });
  const options = { stdio: 'inherit', env, windowsHide: scope === 'session' } as const;
  const batch = batchArguments(command, process.env['PATH']);
  if (batch === undefined) return spawn(program, given, options);
  return spawn(systemProgram('cmd.exe'), batch, { ...options, windowsVerbatimArguments: true });
}
