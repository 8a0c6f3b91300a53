/** What `quorate-bench` needs of this package. It is not public. */
export { connectByConfig } from './data/data-command.ts';
export { transferRepeatedly } from './repeated-transfer.ts';
