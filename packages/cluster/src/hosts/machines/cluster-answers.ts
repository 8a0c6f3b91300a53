/** Collects the answers from the addresses of the option `nodes`, so that a process never picks one of two clusters by chance. */

import type { ClusterRoster } from '@quorate/consensus/format/roster';
import { CodedError, printable } from '@quorate/core';
import type { Hello } from '@quorate/core/internal';
import type { Changes } from '../../app/changes.ts';
import { memberAnswerSchema } from '../../node/network/greeting.ts';

export interface Discovered {
  readonly clusterId: string;
  readonly roster: ClusterRoster;
}

interface Answer extends Discovered {
  readonly node: string;
  readonly recoveredFrom: string | undefined;
}

/** How long to wait for silent addresses until most have answered, and how long after that. A machine that is off costs the latter. */
const majorityMs = 1_750;
const restMs = 250;

export class ClusterAnswers {
  readonly #changes: Changes;
  readonly #addressCount: number;
  readonly #silent: Set<string>;
  readonly #byAddress = new Map<string, Answer>();

  constructor(addresses: readonly string[], changes: Changes) {
    this.#changes = changes;
    this.#silent = new Set(addresses);
    this.#addressCount = this.#silent.size;
  }

  get first(): Discovered | undefined {
    return [...this.#byAddress.values()][0];
  }

  /** An attempt has ended, with an answer or without. @throws CodedError ERR_FRAME_INVALID */
  note(address: string, answer?: Hello): void {
    if (answer?.clusterId !== undefined) {
      const { roster, recoveredFrom } = memberAnswerSchema(answer.about, 'hello');
      this.#byAddress.set(address, { node: answer.name, clusterId: answer.clusterId, roster, recoveredFrom });
    }
    this.#silent.delete(address);
    this.#changes.happened();
  }

  /**
   * To be called after the first answer. Waits briefly for the others, and ignores a cluster that a recovery has replaced.
   * @param leftMs until the caller's deadline, of which this uses at most half
   * @throws CodedError ERR_FOREIGN_DATA if the answers name several clusters
   */
  async onlyCluster(leftMs: number, signal?: AbortSignal): Promise<Discovered> {
    const hasAll = (): boolean => this.#silent.size === 0;
    const hasMost = (): boolean => hasAll() || 2 * this.#byAddress.size > this.#addressCount;
    await this.#changes.until(hasMost, Math.min(majorityMs, leftMs / 4), signal);
    await this.#changes.until(hasAll, Math.min(restMs, leftMs / 4), signal);
    const answers = [...this.#byAddress.values()];
    const replaced = answers.map(({ recoveredFrom }) => recoveredFrom);
    const [first, ...others] = answers.filter(({ clusterId }) => !replaced.includes(clusterId));
    if (first !== undefined && others.every(({ clusterId }) => clusterId === first.clusterId)) return first;
    const reasons = [...this.#byAddress].map(([address, { node, clusterId, roster }]) => [
      address,
      printable(`${node} at ${address} is in cluster ${clusterId} of ${roster.members.join(', ')}`),
    ]);
    const line =
      `the option nodes leads to different clusters: ${reasons.map(([, reason]) => reason).join('; ')}. ` +
      'Correct the addresses, or stop the members of the wrong cluster';
    throw new CodedError('ERR_FOREIGN_DATA', line, { reasons: Object.fromEntries(reasons) });
  }
}
