/** The tasks that carry bytes to a thread of a pool and back, and their table. */
import { showCount } from '../../platform/numbers.ts';
import { figure, label, renderTable } from '../../platform/table.ts';
import { DeliveryError, type Operation, type Step } from './operations.ts';
import type { ActorRow, Figures, SizeRows } from './result.ts';
import type { TaskPool } from './task-pools.ts';

export interface Size {
  readonly name: string;
  readonly length: number;
  readonly isMoved: boolean;
}

export const sizes: readonly Size[] = [
  { name: 'copy-16B', length: 16, isMoved: false },
  { name: 'copy-16KiB', length: 2 ** 14, isMoved: false },
  { name: 'copy-256KiB', length: 2 ** 18, isMoved: false },
  { name: 'copy-4MiB', length: 2 ** 22, isMoved: false },
  { name: 'move-256KiB', length: 2 ** 18, isMoved: true },
  // V8 begins a full collection when a thread's buffers have grown by 64 MiB, which takes two of Quorate's or one of
  // piscina's. Both libraries are below that threshold with the first size, and above it with the second.
  { name: 'move-24MiB', length: 24 * 2 ** 20, isMoved: true },
  { name: 'move-80MiB', length: 80 * 2 ** 20, isMoved: true },
];

export function sizeOperation(size: Size, threads: number): Operation<TaskPool> {
  const loops = 2 * threads;
  const meaning = `${size.length} bytes, ${size.isMoved ? 'moved' : 'copied'} there and back, ${loops} outstanding`;
  return { name: size.name, meaning, loops, stepOf: (pool) => sizeStep(size, pool) };
}

export function sizeStep({ length, isMoved }: Size, pool: TaskPool): Step {
  // Each task in flight has an array of its own, because piscina copies it only when a thread is free.
  const spare: Uint8Array[] = [];
  let sent = 0;
  return async () => {
    const sequence = ++sent;
    const bytes = spare.pop() ?? new Uint8Array(length);
    bytes[length - 1] = sequence;
    const reply = await pool.run({ sequence, busyMs: 0, bytes, isMoved });
    if (typeof reply === 'number' || reply.length !== length || reply.at(-1) !== sequence % 256)
      throw new DeliveryError(`task ${sequence} did not get its bytes back`);
    spare.push(isMoved ? reply : bytes);
    return 1;
  };
}

export function sizeTable(rows: SizeRows): string {
  const find = (all: readonly ActorRow[], { name }: Size, system: string): Figures =>
    all.find((row) => row.operation === name && row.system === system) as Figures;
  const columns = (['cold', 'warm'] as const).flatMap((phase) => [
    figure<Size>(`${phase}\nok/s`, (size) =>
      showCount(find(rows[phase], size, 'Quorate').throughputPerSecond),
    ),
    figure<Size>(`${phase}\n÷ piscina`, (size) => find(rows[phase], size, 'piscina').quorateRatio.toFixed(2)),
  ]);
  const table = renderTable<Size>([label('task', ({ name }) => name)], columns, sizes);
  return `Quorate's pool by size: bytes go there and back, two tasks for each thread\n${table}`;
}
