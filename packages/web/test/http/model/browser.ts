/** The cookie that the tabs of a browser share, and the logins and logouts that change it. */
import { channelMsMax } from './globals.ts';
import { type Stage, users } from './stage.ts';

export interface Login {
  /** It is undefined for a logout. */
  readonly user: string | undefined;
  readonly cookie: string;
  readonly atMs: number;
  /** Whether a tab has called `$reset` for it. Nobody does after a login by a form. */
  readonly isAnnounced: boolean;
}

export class Browser {
  readonly name: string;
  readonly #logins: Login[] = [];
  readonly #stage: Stage;

  constructor(stage: Stage, name: string, user: string) {
    this.name = name;
    this.#stage = stage;
    this.logIn(user, false);
  }

  get login(): Login {
    return this.#logins.at(-1) as Login;
  }

  logIn(user: string | undefined, isAnnounced: boolean): void {
    const { sessions, nowMs } = this.#stage;
    const cookie = `${this.name}=${this.#logins.length}`;
    sessions.delete(this.#logins.at(-1)?.cookie ?? '');
    if (user !== undefined) sessions.set(cookie, user);
    this.#logins.push({ user, cookie, atMs: nowMs, isAnnounced });
  }

  drawUser(): string | undefined {
    return this.#stage.random.chance(0.15) ? undefined : this.#stage.pick(users);
  }

  /** The user of this login, and those of all later ones. */
  usersSince(login: Login): (string | undefined)[] {
    return this.#logins.slice(this.#logins.indexOf(login)).map(({ user }) => user);
  }

  /** The users whose views a tab may still show, which are those since the last `$reset` that has reached all tabs. */
  viewers(): (string | undefined)[] {
    const untilMs = this.#stage.nowMs - channelMsMax;
    const reset = this.#logins.findLast(({ isAnnounced, atMs }) => isAnnounced && atMs < untilMs);
    return this.usersSince(reset ?? (this.#logins[0] as Login));
  }
}
