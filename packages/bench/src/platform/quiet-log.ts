/** For the bench's child processes, which would otherwise warn on the terminal of the outages that it causes. */
import type { ClusterLogger } from '@quorate/consensus';

export const quietLog: ClusterLogger = { debug() {}, info() {}, warn() {}, error() {} };
