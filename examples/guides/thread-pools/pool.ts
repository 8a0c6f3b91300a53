/** The smallest pool. The program ends by itself. */
import { calls, startPool, transfer } from 'quorate/core';
import type * as worker from './worker.ts';

const pool = await startPool<typeof worker>(new URL('./worker.js', import.meta.url));
const parts = [1, 2, 3].map((value) => new Float64Array(1e6).fill(value));
const sums = await Promise.all(parts.map((part) => calls(pool).sum(transfer(part))));
console.log(sums); // [ 1000000, 2000000, 3000000 ]
