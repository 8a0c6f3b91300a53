/** `quorate-bench limit`: the throughput of this machine without a consensus protocol. */

import type { StorageKind } from '../../measurement/result.ts';
import { showWarmUp } from '../../measurement/settings-text.ts';
import { showPayload } from '../../output/figures.ts';
import { limitTable } from '../../output/terminal/run-tables.ts';
import { count, list, oneOf, option, time } from '../../platform/options.ts';
import { limitModes } from '../../runner/limit/batch.ts';
import { measureLimit } from '../../runner/limit/measure-limit.ts';
import { clientCount, payloadOption, warmUpOption } from '../../workloads/load-options.ts';
import { defineMeasurement } from '../define-measurement.ts';

const notes = `
Sends the same bytes through the same threads and fdatasync calls as a cluster
would. Each load is measured twice: with opaque commands, and with commands that
every replica decodes.

Example:
  quorate-bench limit --clients 1,64 --duration 2s`;

interface LimitFlags {
  readonly clients: number[];
  readonly payload: number;
  readonly duration: number;
  readonly warmUp: number;
  readonly storage: StorageKind;
  readonly nodes: number;
}

export const limitCommand = defineMeasurement({
  name: 'limit',
  description: 'Measure the throughput limit of this machine without a consensus protocol.',
  notes,
  options: [
    option('--clients <list>', 'operations in flight', list(clientCount), '1,64,1024,8192'),
    payloadOption(),
    option('--duration <time>', 'duration of each measurement, excluding warm-up', time(100, 600_000), '3s'),
    warmUpOption(),
    option('--storage <kind>', 'disk or memory', oneOf(['disk', 'memory']), 'disk'),
    option('--nodes <count>', 'replicas', count(1, 31), '3'),
  ],
  async measure({ clients, payload, duration, warmUp, storage, nodes }: LimitFlags, onProgress) {
    const load = { clients, payloadBytes: payload, durationMs: duration, warmUpMs: warmUp, storage, nodes };
    return { limits: await measureLimit(load, onProgress) };
  },
  expectedMs: ({ clients, warmUp, duration }) => limitModes.length * clients.length * (warmUp + duration),
  tables: ({ limits }, { nodes, storage, payload, warmUp }) => [
    `no protocol; nodes: ${nodes}, storage: ${storage}, ${showPayload(payload)}, ${showWarmUp(warmUp / 1_000)}`,
    limitTable(limits),
  ],
});
