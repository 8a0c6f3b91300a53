/**
 * Times the round trip to one peer without messages of its own, as RTCP does. [RTP §6.4.1]
 *
 * Each message carries the time of its sending. The peer returns that in its next message, advanced by how long it has
 * held it. What remains is the time on the wire and the wait for both threads, and no two clocks are compared.
 */
import type { Probe } from './probe.ts';

const samplesMax = 9;
/** With fewer, the upper quartile would be the maximum. */
const samplesMin = 5;
const minuteMs = 60_000;
const usualMinutes = 60;

export class RoundTrip {
  #samples: number[] = [];
  #lastMs: number | undefined;
  /** The lowest value of each minute in which there was one. The last is still open. */
  readonly #minutes: { readonly beganMs: number; lowestMs: number }[] = [];
  /** The stamp that is to be returned, minus the time of its arrival. */
  #offsetMs: number | undefined;

  /** The upper quartile of the latest samples, which ignores a single pause but not a CPU quota. */
  get currentMs(): number | undefined {
    return this.#samples.length < samplesMin ? undefined : this.#lastMs;
  }

  /** The latest value of `currentMs`, which outlasts a silence. */
  get lastMs(): number | undefined {
    return this.#lastMs;
  }

  /** The lowest value of the last hour, so a higher one becomes usual once it has lasted that long. */
  get usualMs(): number {
    return Math.min(...this.#minutes.map(({ lowestMs }) => lowestMs));
  }

  /** Each stamp is returned once, or one long pause would yield many samples. */
  takeEcho(nowMs: number): number | undefined {
    const offsetMs = this.#offsetMs;
    this.#offsetMs = undefined;
    return offsetMs === undefined ? undefined : nowMs + offsetMs;
  }

  receive({ sentMs, echoMs }: Pick<Probe, 'sentMs' | 'echoMs'>, nowMs: number): void {
    this.#offsetMs = sentMs - nowMs;
    if (echoMs === undefined) return;
    if (this.#samples.push(Math.max(0, nowMs - echoMs)) > samplesMax) this.#samples.shift();
    const sorted = this.#samples.toSorted((one, other) => one - other);
    const currentMs = sorted[Math.floor(0.75 * sorted.length)];
    if (currentMs === undefined || sorted.length < samplesMin) return;
    this.#lastMs = currentMs;
    const minute = this.#minutes.at(-1);
    if (minute !== undefined && nowMs - minute.beganMs < minuteMs)
      minute.lowestMs = Math.min(minute.lowestMs, currentMs);
    else if (this.#minutes.push({ beganMs: nowMs, lowestMs: currentMs }) > usualMinutes)
      this.#minutes.shift();
  }

  /** After a silence, the samples say nothing about the present. The usual value stays. */
  interrupt(): void {
    this.#samples = [];
  }
}
