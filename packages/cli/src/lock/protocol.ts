/** What `quorate lock` and the supervisor of its command tell each other. */

/** The time between SIGTERM and SIGKILL. */
export const graceMs = 5_000;

export interface Launch {
  readonly command: readonly string[];
  readonly env: NodeJS.ProcessEnv;
  /**
   * The processes that the lock covers. With `session`, the command has a session of its own. Otherwise it shares the
   * process group and the terminal of `quorate lock`.
   */
  readonly scope: 'session' | 'descendants' | 'command';
  /** The name of the environment variable by which descendants are recognized after their parent has exited. */
  readonly marker: string;
}

export type Order =
  | { readonly type: 'lease'; readonly untilMs: number }
  | { readonly type: 'start'; readonly launch: Launch }
  | { readonly type: 'signal'; readonly name: NodeJS.Signals };

export type Report =
  | { readonly type: 'started'; readonly pid: number }
  | { readonly type: 'notice'; readonly message: string }
  | ({ readonly type: 'ended'; readonly isLost: boolean } & Exit);

export interface Exit {
  /** The exit code, as a shell would report it. */
  readonly code: number;
  /** The signal of which the command has died. */
  readonly signal?: NodeJS.Signals;
}

/** Unlike `performance.now()`, this clock is the same in all processes. On Windows, libuv's `uv_hrtime` reads `QueryPerformanceCounter`. */
export function machineTimeMs(): number {
  return Number(process.hrtime.bigint() / 1_000_000n);
}
