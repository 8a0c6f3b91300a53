/** The public surface of `@quorate/services`. */
export { Fence } from './lock/fence.ts';
