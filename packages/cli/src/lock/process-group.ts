/** A command together with the processes that it has started. */
import { spawnSync } from 'node:child_process';
import { setTimeout as sleep } from 'node:timers/promises';
import { backoffMs } from '@quorate/core/internal';
import { hasVariable, ownProcess, type ProcessEntry, processesOfSession } from './process-table.ts';
import type { Launch } from './protocol.ts';
import { systemProgram } from './windows-command.ts';

export class ProcessGroup {
  /** As `kill` takes it: negative for a whole group. */
  readonly #id: number;
  readonly #launch: Launch;
  /** The start time of each process that was found last, by its id. */
  #known: Map<number, number> | undefined;
  #isKilled = false;
  #hasExited = false;

  constructor(pid: number, launch: Launch) {
    this.#id = launch.scope === 'session' && process.platform !== 'win32' ? -pid : pid;
    this.#launch = launch;
    this.find();
  }

  signal(name: NodeJS.Signals): void {
    // Windows cannot ask a process to end. `/t` includes the processes that it has started:
    // https://learn.microsoft.com/windows-server/administration/windows-commands/taskkill
    if (process.platform === 'win32') {
      const options = { stdio: 'ignore', windowsHide: true } as const;
      spawnSync(systemProgram('taskkill.exe'), ['/pid', `${this.#id}`, '/t', '/f'], options);
      send(this.#id, 'SIGKILL');
    } else {
      this.#isKilled ||= name === 'SIGKILL';
      for (const id of this.#targets(this.find())) send(id, name);
    }
  }

  /** Resolves when none of the processes can work any more. */
  async ended(): Promise<void> {
    let before: string | undefined;
    for (let round = 0; ; round++) {
      // A process may have started another just before it was killed.
      if (this.#isKilled) this.signal('SIGKILL');
      const found = this.find();
      // In a container without an init process, nobody collects orphans that have exited.
      const isIdle =
        found.length > 0
          ? found.every(({ hasExited }) => hasExited)
          : !this.#targets([]).some((id) => send(id, 0));
      // One look is not enough, because a process may start another and exit during it.
      const exited = isIdle ? found.map(({ pid }) => pid).join() : undefined;
      if (isIdle && exited === before) return;
      before = exited;
      await sleep(isIdle ? 10 : backoffMs([10, 500], round));
    }
  }

  /** Lists the processes, on Linux only. They are remembered, so that they still count after their parent has exited. */
  find(): ProcessEntry[] {
    const own = ownProcess();
    const { scope, marker } = this.#launch;
    if (own === undefined) return [];
    // Programs such as `timeout` leave the group, but not the session.
    if (scope === 'session') return processesOfSession(-this.#id);
    const all = processesOfSession(own.session);
    if (scope === 'command') return all.filter(({ pid }) => pid === this.#id);
    const isKnown = ({ pid, startedAt }: ProcessEntry): boolean =>
      this.#known === undefined ? pid === this.#id : this.#known.get(pid) === startedAt;
    const found = new Set(all.filter((one) => isKnown(one) || hasVariable(one.pid, marker)));
    for (const { pid } of found) for (const one of all) if (one.parent === pid) found.add(one);
    this.#known = new Map([...found].map(({ pid, startedAt }) => [pid, startedAt]));
    return [...found];
  }

  /** To be called when the command's own process has been collected, because another process may then get its id. */
  noteExit(): void {
    this.#hasExited = true;
  }

  #targets(found: readonly ProcessEntry[]): number[] {
    const isGroup = this.#id < 0;
    const ids = found.map(({ pid, group }) => (isGroup ? -group : pid));
    return [...new Set(isGroup || !this.#hasExited ? [this.#id, ...ids] : ids)];
  }
}

/** @returns whether there is any process, even one that this user may not signal */
function send(id: number, name: NodeJS.Signals | 0): boolean {
  try {
    return process.kill(id, name);
  } catch (error) {
    return (error as NodeJS.ErrnoException).code !== 'ESRCH';
  }
}
