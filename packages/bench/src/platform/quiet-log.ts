/** For the bench's child processes, which would otherwise warn on the terminal of the outages that it causes. */
import type { ClusterLogger } from '@quorate/cluster';

export const quietLog: ClusterLogger = { debug() {}, info() {}, warn() {}, error() {} };
