/**
 * Refuses the links to members whose release is too old.
 *
 * The hello of 0.8.0 names no release, and neither do earlier ones. Such a member is linked and then asked, because a
 * member of 0.8.0 must not depend on a second connection. Until it has answered, it holds up upgrades as any member does.
 */
import { nodeActorName } from '@quorate/consensus/format/names';
import type { NodeReports, ReportMessage } from '@quorate/consensus/format/node-message';
import { type CodedError, hasCode, type NodeId, type NodeRuntime } from '@quorate/core';
import type { Hello } from '@quorate/core/internal';
import { belowFloor, isBelowFloor } from '../../format/peer-floor.ts';

interface Refusal {
  /** The start of the member that was refused. Its next one may have another release. */
  readonly life: string;
  readonly error: CodedError;
  readonly atMs: number;
}

const answerMs = 5_000;
/** Members dial at least once a second, so one that has not been refused for this long has stopped or is cut off. */
const reachableMs = 5_000;

export class PeerReleases {
  readonly #runtime: NodeRuntime;
  readonly #onAsked: () => void;
  readonly #refusals = new Map<NodeId, Refusal>();
  #questions = 0;

  /** @param onAsked called when a question has ended, with an answer or without */
  constructor(runtime: NodeRuntime, onAsked: () => void = () => undefined) {
    this.#runtime = runtime;
    this.#onAsked = onAsked;
  }

  /** Whether the release of a linked member is not known yet. */
  get isAsking(): boolean {
    return this.#questions > 0;
  }

  /** The error for a member that is too old and still reachable, if there is one. */
  get refusal(): CodedError | undefined {
    for (const { error, atMs } of this.#refusals.values())
      if (this.#runtime.clock.nowMs() - atMs < reachableMs) return error;
    return undefined;
  }

  hasRefused(member: NodeId): boolean {
    return this.#refusals.has(member);
  }

  /** To be called in the turn in which the member is linked. @throws CodedError ERR_INCOMPATIBLE */
  admit({ name, release }: Hello, life: string): void {
    if (release !== undefined && isBelowFloor(release))
      throw this.#refuse(name, life, belowFloor(`member ${name}`, release));
    const earlier = this.#refusals.get(name);
    if (earlier?.life === life) throw this.#refuse(name, life, earlier.error);
    this.#refusals.delete(name);
    if (release !== undefined) return;
    this.#questions += 1;
    this.#runtime.clock.defer(() => void this.#ask(name, life));
  }

  /** Never rejects. If the link ends first, the next one asks again. */
  async #ask(member: NodeId, life: string): Promise<void> {
    try {
      const { survey } = await this.#runtime
        .ref<ReportMessage, NodeReports['report-metrics']>(`${member}/${nodeActorName}`)
        .ask({ type: 'report-metrics', groups: [] }, { timeoutMs: answerMs });
      const release = survey?.release;
      if (release === undefined || isBelowFloor(release)) {
        const { message } = this.#refuse(member, life, belowFloor(`member ${member}`, release));
        this.#runtime.detachLink(member, message);
      }
    } catch (error) {
      if (hasCode(error, 'ERR_ASK_TIMEOUT')) return this.#ask(member, life);
    }
    this.#questions -= 1;
    this.#onAsked();
  }

  #refuse(member: NodeId, life: string, error: CodedError): CodedError {
    this.#refusals.set(member, { life, error, atMs: this.#runtime.clock.nowMs() });
    return error;
  }
}
