/** Numbers as text, with the same digits in the terminal and the HTML report. */

/** Shown where nothing was measured. */
export const absent = '–';

/** Shown for a percentile that falls among operations that have not succeeded. */
export const failed = 'failed';

/** 1234567 as `1,234,567`; below ten with one decimal. */
export function showCount(value: number): string {
  const digits = value < 10 && !Number.isInteger(value) ? 1 : 0;
  return value.toLocaleString('en-US', { maximumFractionDigits: digits });
}

/** Three significant digits and no more than microseconds: `0.352`, `4.70`, `12.3`, `1,204`. An infinite latency is that of a failed operation. */
export function showMs(milliseconds: number | null): string {
  if (milliseconds === Number.POSITIVE_INFINITY) return failed;
  return milliseconds === null ? absent : showThreeDigits(milliseconds);
}

export function showMicroseconds(microseconds: number | null): string {
  return microseconds === null ? absent : showThreeDigits(microseconds);
}

/** Three significant digits even of a small number, since one message or sync can serve thousands of operations. */
export function showCost(perOperation: number | null | undefined): string {
  if (perOperation === null || perOperation === undefined) return absent;
  if (perOperation === 0) return '0';
  return perOperation < 1 ? perOperation.toPrecision(3) : showThreeDigits(perOperation);
}

/** 0.1234 as `12.3 %`. */
export function showShare(ratio: number | null): string {
  return ratio === null ? absent : `${showThreeDigits(ratio * 100)} %`;
}

/** `16 B`, `4 KiB`, `7.6 GiB`. */
export function showBytes(bytes: number): string {
  const units = ['B', 'KiB', 'MiB', 'GiB', 'TiB'];
  const power = bytes < 1 ? 0 : Math.min(Math.floor(Math.log2(bytes) / 10), units.length - 1);
  const amount = bytes / 2 ** (10 * power);
  return `${Number.isInteger(amount) ? amount : amount.toFixed(1)} ${units[power]}`;
}

/** A standard deviation as a share of the mean, in percent without the sign. */
export function showNoise(noise: number | undefined): string {
  return noise === undefined ? absent : (noise * 100).toFixed(noise < 0.0995 ? 1 : 0);
}

function showThreeDigits(value: number): string {
  if (value >= 100) return value.toLocaleString('en-US', { maximumFractionDigits: 0 });
  if (value >= 10) return value.toFixed(1);
  return value.toFixed(value >= 1 ? 2 : 3);
}
