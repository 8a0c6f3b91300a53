/** Runs a command through `supervisor.ts`, and passes on the state of the lease and the signals of this process. */
import { fork } from 'node:child_process';
import { once } from 'node:events';
import { isatty } from 'node:tty';
import { clockRateRatioMax } from '@quorate/consensus';
import { CodedError, messageOf } from '@quorate/core';
import type { Lock } from '@quorate/services';
import { HeldLock } from '@quorate/services/internal';
import { divertSignals, noteCutShort } from '../ending-signal.ts';
import { errorText } from '../output.ts';
import { noteStderrInherited, stderr } from '../standard-streams.ts';
import { launchOf, losesTerminal, type RunFlags, warningOf } from './launch.ts';
import { ProcessGroup } from './process-group.ts';
import { graceMs, type Launch, machineTimeMs, type Order, type Report } from './protocol.ts';

/** Keeps the next holder out until a second after SIGKILL, even if the clock of this machine is the slowest. */
export const lockDelayMs = (graceMs + 1_000) * clockRateRatioMax;

const tellLeaseEveryMs = 100;

/**
 * Settles only when the command's processes have ended.
 * @returns the exit code, as a shell would report it. @throws CodedError if the lock was lost meanwhile
 */
export async function runUnder(lock: Lock, command: readonly string[], flags: RunFlags): Promise<number> {
  const launch = launchOf(lock.token, command, flags);
  const warning = warningOf(launch);
  if (warning !== undefined) stderr.write(errorText(warning));
  const supervisor = fork(new URL('./supervisor.js', import.meta.url), {
    detached: launch.scope === 'session',
    env: { ...launch.env, NODE_OPTIONS: '' },
    execArgv: [],
  });
  noteStderrInherited();
  const order = (message: Order): void => void supervisor.send(message, () => undefined);
  const tellLease = (): void =>
    order({ type: 'lease', untilMs: machineTimeMs() + HeldLock.leaseLeftMs(lock) });
  let group: ProcessGroup | undefined;
  let outcome: Extract<Report, { type: 'ended' }> | undefined;
  supervisor.on('message', (report: Report) => {
    if (report.type === 'started') group = new ProcessGroup(report.pid, launch);
    else if (report.type === 'notice') stderr.write(errorText(report.message));
    else outcome = report;
  });
  const received = new Set<NodeJS.Signals>();
  using _ = forwardSignals(launch, received, (name) => order({ type: 'signal', name }));
  tellLease();
  order({ type: 'start', launch });
  const timer = setInterval(tellLease, tellLeaseEveryMs);
  await once(supervisor, 'close').finally(() => clearInterval(timer));
  if (received.has('SIGINT') && (group === undefined || outcome?.signal === 'SIGINT')) noteCutShort('SIGINT');
  if (outcome === undefined) {
    group?.signal('SIGKILL');
    await group?.ended();
    throw new CodedError(
      'ERR_STOPPED',
      'the command was killed, because the process that supervised it has died',
    );
  }
  if (outcome.code !== 0 && losesTerminal(launch))
    stderr.write(errorText('note: if the command failed to open /dev/tty, add --foreground'));
  if (!outcome.isLost) return outcome.code;
  const reason = lock.signal.aborted ? messageOf(lock.signal.reason) : 'its lease was not renewed in time';
  throw new CodedError('ERR_LEASE_EXPIRED', `the lock was lost while the command ran: ${reason}`, {
    name: lock.name,
  });
}

function forwardSignals(
  { scope }: Launch,
  received: Set<NodeJS.Signals>,
  send: (name: NodeJS.Signals) => void,
): Disposable {
  const isForeground = scope !== 'session';
  // In the foreground, the command gets the signals of the keyboard from the terminal.
  const direct = isForeground && isatty(0) ? ['SIGINT', 'SIGQUIT', 'SIGBREAK'] : [];
  const ofTerminal = isForeground || process.platform === 'win32' ? [] : (['SIGWINCH', 'SIGTSTP'] as const);
  return divertSignals(['SIGHUP', 'SIGQUIT', ...ofTerminal], function forward(name) {
    received.add(name);
    if (direct.includes(name)) return;
    if (name !== 'SIGTSTP') return send(name);
    // A group without a terminal ignores SIGTSTP. The call of `kill` returns when this process is continued.
    send('SIGSTOP');
    process.off(name, forward).kill(process.pid, name);
    process.on(name, forward);
    send('SIGCONT');
  });
}
