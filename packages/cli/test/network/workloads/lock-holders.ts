/**
 * Holders of a lock raise counters by a read and a fenced write. They never look at the lock's signal before they write, so
 * only the fencing token keeps a holder that was paused or cut off from undoing the work of the next one.
 */
import { writeFile } from 'node:fs/promises';
import { mayHaveHappened } from '../app-calls.ts';
import { CounterHistory } from './counter-history.ts';
import { type Caller, type FinalCall, patient, type Workload } from './workload.ts';

interface Grant {
  readonly token: number;
  readonly requestedAt: number;
  readonly grantedAt: number;
  /** The latest time at which the holder is known to have believed that it held the lock. */
  heldAt?: number;
}

const lock = '{gate}';

export class LockHolders implements Workload {
  readonly name = 'locks';
  readonly achievements = ['grants', 'fenced writes', 'stale writes rejected'];
  readonly #grants: Grant[] = [];
  readonly #problems: string[] = [];
  /** The first is in the shard of the lock. The others are written by transactions, which may span two shards. */
  readonly #counters = [`count/${lock}`, 'count/1', 'count/2'].map((key) => ({
    key,
    history: new CounterHistory(key),
  }));

  async step(caller: Caller): Promise<void> {
    const { random, limit, call, count } = caller;
    const requestedAt = performance.now();
    const acquired = await call('acquire', lock, limit);
    if (!acquired.ok) return;
    const token = acquired.result;
    const grant = { token, requestedAt, grantedAt: performance.now() };
    this.#grants.push(grant);
    count('grants');
    await this.#raise(caller, grant);
    const released = await call('release', lock, token, limit);
    if (!released.ok || random.chance(0.5)) return;
    const stale = await call('putFenced', lock, token, `stale/${lock}`, token, limit);
    if (stale.ok) this.#problems.push(`a write with the released token ${token} was accepted`);
    else if (stale.code === 'ERR_LEASE_EXPIRED') count('stale writes rejected');
  }

  async finish(call: FinalCall): Promise<void> {
    // The lock must become free, whatever has happened to its holders.
    const requestedAt = performance.now();
    const token = await call('acquire', lock, patient);
    this.#grants.push({ token, requestedAt, grantedAt: performance.now() });
    for (const { key, history } of this.#counters)
      history.reading()((await call('getHolding', lock, token, key, patient)).count);
    await call('release', lock, token, patient);
  }

  check(): string[] {
    const problems = [...this.#problems, ...this.#counters.flatMap(({ history }) => history.problems)];
    let lastToken: number | undefined;
    let latestRequestAt = 0;
    let lastHeldAt = 0;
    for (const { token, requestedAt, grantedAt, heldAt = 0 } of this.#grants.toSorted(
      (a, b) => a.token - b.token,
    )) {
      if (token === lastToken) problems.push(`the token ${token} was granted twice`);
      if (grantedAt < latestRequestAt)
        problems.push(`the token ${token} was granted before a lower one was requested`);
      if (grantedAt < lastHeldAt)
        problems.push(`the token ${token} was granted while an earlier holder had the lock`);
      lastToken = token;
      latestRequestAt = Math.max(latestRequestAt, requestedAt);
      lastHeldAt = Math.max(lastHeldAt, heldAt);
    }
    return problems;
  }

  save(path: string): Promise<void> {
    return writeFile(`${path}.json`, JSON.stringify(this.#grants));
  }

  async #raise({ random, limit, call, count }: Caller, grant: Grant): Promise<void> {
    const counter = this.#counters[random.below(this.#counters.length)];
    if (counter === undefined) return;
    const { key, history } = counter;
    const read = history.reading();
    const askedAt = performance.now();
    const before = await call('getHolding', lock, grant.token, key, limit);
    if (!before.ok) return;
    read(before.result.count);
    if (before.result.isHeld) grant.heldAt = askedAt;
    const next = before.result.count + 1;
    const raised = history.raising();
    const written = await call('putFenced', lock, grant.token, key, next, limit);
    if (!written.ok) return raised(mayHaveHappened(written) ? 'unknown' : 'failed');
    raised(next);
    count('fenced writes');
  }
}
