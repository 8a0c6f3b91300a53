/** The processes of a peer's cluster on loopback, which end with the work on them. */
import { type SpawnOptions, spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import { CodedError } from '@quorate/core';
import { withStarted } from '../../platform/cleanup.ts';
import { killIfLeft } from '../../platform/watchdog.ts';

export const startMsMax = 30_000;

export interface Server {
  /** As errors name it. */
  readonly name: string;
  readonly command: string;
  readonly env: NodeJS.ProcessEnv;
  readonly options?: Pick<SpawnOptions, 'cwd' | 'uid' | 'gid'>;
  /** Default: `SIGKILL`. */
  readonly stopSignal?: NodeJS.Signals;
  /** Part of the line that a member logs when it serves. */
  readonly readyText: string;
  /** Default: `stderr`. */
  readonly logsTo?: 'stdout' | 'stderr';
}

export interface MemberPlan {
  readonly clientUrl: string;
  readonly args: readonly string[];
}

export interface Member {
  readonly clientUrl: string;
  /** Rejects if the process ends before it serves. */
  readonly ready: Promise<void>;
  /** Why the process has ended; undefined while it runs. */
  failure(): CodedError | undefined;
  signal(signal: NodeJS.Signals): void;
  stop(): Promise<void>;
}

/** @throws CodedError `ERR_STOPPED` if a member ends by itself; `ERR_NO_QUORUM` if one does not start in time */
export function withMembers<T>(
  server: Server,
  planning: Promise<readonly MemberPlan[]>,
  work: (clientUrls: string[]) => Promise<T>,
): Promise<T> {
  return withStarted(
    planning.then((plans) => plans.map((plan) => startMember(server, plan))),
    async (started) => void (await Promise.all(started.map((member) => member.stop()))),
    async (started) => {
      await Promise.all(started.map(({ ready }) => ready));
      // The end of a member explains any other error, and figures of the remaining two would mislead.
      return work(started.map(({ clientUrl }) => clientUrl)).finally(() => {
        const [failure] = started.flatMap((member) => member.failure() ?? []);
        if (failure !== undefined) throw failure;
      });
    },
  );
}

export function startMember(
  { name, command, env, options, readyText, logsTo = 'stderr', stopSignal = 'SIGKILL' }: Server,
  { clientUrl, args }: MemberPlan,
  onLog?: (line: string) => void,
): Member {
  const child = spawn(command, args, { env, ...options, stdio: ['ignore', 'pipe', 'pipe'] });
  child[logsTo === 'stdout' ? 'stderr' : 'stdout'].resume();
  killIfLeft(child);
  const closed = new Promise((resolve) => child.once('close', resolve));
  let lastLine = '';
  let failure: CodedError | undefined;
  const ready = new Promise<void>((resolve, reject) => {
    const late = (): void =>
      reject(new CodedError('ERR_NO_QUORUM', `${name} did not start within ${startMsMax} ms: ${lastLine}`));
    const timer = setTimeout(late, startMsMax);
    createInterface(child[logsTo]).on('line', (line) => {
      lastLine = line;
      onLog?.(line);
      if (line.includes(readyText)) resolve();
    });
    child.on('error', ({ message }) => (lastLine = message));
    child.once('close', (code, signal) => {
      clearTimeout(timer);
      const reason = signal ?? `code ${code}: ${lastLine}`;
      failure = new CodedError('ERR_STOPPED', `a member of ${name} exited with ${reason}`);
      reject(failure);
    });
  });
  return {
    clientUrl,
    ready,
    failure: () => failure,
    signal: (signal) => void child.kill(signal),
    async stop() {
      // Its data is thrown away, so an orderly end would only take longer.
      child.kill(stopSignal);
      await closed;
    },
  };
}
