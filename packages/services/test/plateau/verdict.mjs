/** Decides which figures still grow in the last third of a run. */

/**
 * The growth that counts as noise, in MiB or as a count. A task or side thread ends when it is idle, and takes its
 * memory and descriptors along.
 * @type {Record<string, number>}
 */
const allowances = {
  heap: 1.5,
  external: 6,
  resident: 96,
  disk: 16,
  actors: 3,
  table: 3,
  rows: 0,
  files: 60,
  descriptors: 20,
  threads: 4,
};

/**
 * Compares the end of the second third with the end of the last. Logs and snapshots make the figures rise and fall, and
 * a busy machine adds peaks, so the level of a stretch is its lower quartile.
 * @param {Record<string, number>[]} samples a multiple of six
 * @param {Record<string, number>} exceptions allowances of single figures
 */
export function judge(samples, exceptions = {}) {
  const sixth = samples.length / 6;
  return [...new Set(samples.flatMap(Object.keys))].sort().map((name) => {
    // A thread can start late. Then its figures are compared with their first values, and `threads` counts it.
    const earliest = samples.find((sample) => name in sample)?.[name] ?? 0;
    const [first = earliest, second = first, last = second] = [2, 4, 6].map((end) => {
      const values = samples.slice((end - 1) * sixth, end * sixth).flatMap((sample) => sample[name] ?? []);
      return values.sort((one, other) => one - other)[Math.floor(values.length / 4)];
    });
    const allowed = exceptions[name] ?? allowances[name.replace(/:.*/, '')] ?? 0;
    return { name, levels: [first, second, last], allowed, grows: !(last - second <= allowed) };
  });
}
