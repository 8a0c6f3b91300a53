/** The load for `quorate-bench run --state-machine counter.js --commands commands.js`. */
export default ({ random }: { index: number; random(): number }) => ({ add: Math.ceil(10 * random()) });

export const query = (_: { index: number; random(): number }) => 'value';
