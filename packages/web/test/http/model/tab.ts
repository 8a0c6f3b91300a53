/** A tab with the real client. It draws what its user does, notes each submission, and judges each view that it shows. */
import { isDeepStrictEqual } from 'node:util';
import type { Client, RequestError, RequestOptions, Store } from '@quorate/web/browser';
import type { Api, View } from './app.ts';
import type { Browser, Login } from './browser.ts';
import type { Network } from './network.ts';
import type { Stage } from './stage.ts';
import { type Topic, topics } from './topics.ts';

/** A call, with the repetitions that its user has made under its key. */
export interface Submission {
  /** Tokens grow with the time of the submission. */
  readonly token: number;
  readonly tab: string;
  readonly topic: string;
  /** Its author if the tab has had an answer since the last login, and otherwise all who were logged in while it ran. */
  users: readonly (string | undefined)[];
  readonly outcomes: ('done' | 'unknown' | 'not sent')[];
  position?: number | null;
}

interface Watch {
  readonly store: Store<View>;
  readonly leave: () => void;
}

export class Tab {
  readonly #name: string;
  readonly #stage: Stage;
  readonly #browser: Browser;
  readonly #submissions: Submission[];
  readonly #client: Client<Api>;
  readonly #watches = new Map<Topic, Watch>();
  /** The last login under which a request of this tab has succeeded. */
  #known: Login | undefined;

  constructor(name: string, stage: Stage, browser: Browser, network: Network, submissions: Submission[]) {
    this.#name = `${browser.name}.${name}`;
    this.#stage = stage;
    this.#browser = browser;
    this.#submissions = submissions;
    // Each browser has an origin of its own, because channels are shared within the process.
    this.#client = stage.layer.connect<Api>(`http://${browser.name}.test/api`, {
      silenceMs: 11_000,
      fetch: async (request) => {
        const { login } = browser;
        const response = await network.fetch(request, login.cookie);
        if (response.ok && login === browser.login) this.#known = login;
        return response;
      },
    });
  }

  /** Resolves when the stage is no longer busy, and all that the user has begun has ended. */
  async use(): Promise<void> {
    const stage = this.#stage;
    const begun: unknown[] = [];
    for (const topic of topics) if (stage.random.chance(0.6)) this.#toggleWatch(topic);
    await Promise.all([
      stage.repeat(1_200, () => void begun.push(this.#act(stage.pick(topics)))),
      stage.repeat(16_000, () => this.#changeUser()),
      stage.repeat(200, () => this.#judgeStores()),
    ]);
    await Promise.all(begun);
  }

  /** The topics whose store does not show what a read gives. */
  async outdated(): Promise<string[]> {
    const names = [];
    for (const [topic, { store }] of this.#watches) {
      const expected = await topic.get(this.#client, this.#stage.cursor).then(
        (view) => ['live', view],
        () => ['failed', undefined],
      );
      const { status, view } = store.getSnapshot();
      if (!isDeepStrictEqual([status, view], expected)) names.push(`${this.#name} ${topic.name} ${status}`);
    }
    return names;
  }

  close(): void {
    for (const { leave } of this.#watches.values()) leave();
  }

  #act(topic: Topic): unknown {
    const submit = (timeoutMs = 15_000) => this.#submit(topic, timeoutMs);
    const submitInHaste = () => submit(1 + this.#stage.random.below(150));
    return this.#stage.pick<() => unknown>([
      submit,
      submit,
      submitInHaste,
      () => Promise.all([submit(), submitInHaste(), submit()]),
      () => this.#toggleWatch(topic),
      () => this.#get(topic),
    ])();
  }

  #changeUser(): void {
    const isAnnounced = this.#stage.random.chance(0.7);
    this.#browser.logIn(this.#browser.drawUser(), isAnnounced);
    if (isAnnounced) this.#client.$reset();
  }

  async #submit(topic: Topic, timeoutMs: number): Promise<void> {
    if (topic.call === undefined) return;
    const { random, cluster } = this.#stage;
    const { login } = this.#browser;
    const isBound = this.#known === login;
    const token = this.#submissions.length;
    const submission: Submission = { token, tab: this.#name, topic: topic.name, users: [], outcomes: [] };
    this.#submissions.push(submission);
    const idempotencyKey = random.chance(0.4) ? `form ${token}` : undefined;
    const leaving = new AbortController();
    if (random.chance(0.15)) cluster.clock.after(random.below(200), () => leaving.abort());
    let options: RequestOptions = { idempotencyKey, timeoutMs, signal: leaving.signal };
    for (;;) {
      try {
        submission.position = await topic.call(this.#client, token, options);
        submission.outcomes.push('done');
      } catch (error) {
        submission.outcomes.push((error as RequestError).mayHaveTakenEffect ? 'unknown' : 'not sent');
      }
      if (submission.outcomes.at(-1) !== 'unknown' || idempotencyKey === undefined) break;
      // The user submits the form again, unless somebody else has taken their place.
      await cluster.sleep(random.below(1_000));
      if (login !== this.#browser.login || !this.#stage.isBusy) break;
      options = { idempotencyKey, timeoutMs };
    }
    submission.users = isBound ? [login.user] : this.#browser.usersSince(login);
  }

  async #get(topic: Topic): Promise<void> {
    const { login } = this.#browser;
    const view = await topic.get(this.#client, this.#stage.cursor).catch(() => null);
    this.#judge(topic, view, this.#browser.usersSince(login));
  }

  #toggleWatch(topic: Topic): void {
    this.#watches.get(topic)?.leave();
    if (this.#watches.delete(topic)) return;
    const store = topic.watch(this.#client, this.#stage.cursor);
    const versions = new Map<string | undefined, number>();
    const leave = store.subscribe(({ view }) => {
      this.#judge(topic, view, this.#browser.viewers());
      const owner = topic.isPersonal && view?.viewer;
      const versionMin = versions.get(owner) ?? 0;
      const version = view?.version ?? versionMin;
      this.#stage.require(version >= versionMin, 'a view never goes back', [this.#name, topic.name, view]);
      versions.set(owner, version);
    });
    this.#watches.set(topic, { store, leave });
  }

  #judgeStores(): void {
    for (const [topic, { store }] of this.#watches)
      this.#judge(topic, store.getSnapshot().view, this.#browser.viewers());
  }

  #judge(topic: Topic, view: View | null | undefined, viewers: readonly (string | undefined)[]): void {
    if (!view) return;
    const evidence = [this.#name, topic.name, view];
    const isOwn = view.owners.every((owner) => owner === view.viewer);
    this.#stage.require(isOwn, "no caller sees another's data", evidence);
    this.#stage.require(viewers.includes(view.viewer), 'no tab shows the view of a former user', evidence);
  }
}
