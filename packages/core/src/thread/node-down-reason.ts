/**
 * This is separate from `node-handle.ts` so that the public types do not import comlink's, which need the DOM library.
 */

/**
 * Why a node's thread ended.
 * - `killed`: by `kill`.
 * - `stopped`: by `stop`.
 * - `exit`: its code called `process.exit`, or nothing kept it alive.
 * - `error`: an uncaught error.
 * - `out-of-memory`: it reached its heap limit.
 */
export type NodeDownReason = 'killed' | 'stopped' | 'exit' | 'error' | 'out-of-memory';
