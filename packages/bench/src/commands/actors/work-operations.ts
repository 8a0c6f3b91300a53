/** The tasks of the pools that do real work of a millisecond or more. */
import { DeliveryError, type Operation } from './operations.ts';
import type { TaskPool } from './task-pools.ts';
import { works } from './works.ts';

export function workOperations(threads: number): Operation<TaskPool>[] {
  const record = (_: unknown, id: number) => ({
    id,
    name: (id ** 3).toString(36),
    score: id % 977,
    tags: ['a', 'bc'],
  });
  const records = Buffer.from(JSON.stringify(Array.from({ length: 4_400 }, record)));
  const pixels = new Uint8Array(2 ** 22).map((_, at) => at % 251);
  const loops = 2 * threads;
  const operation = (work: keyof typeof works, task: string, input: Uint8Array): Operation<TaskPool> => ({
    name: `pool-${work}`,
    meaning: `${task}, ${loops} outstanding`,
    loops,
    stepOf(pool) {
      const isMoved = work === 'image';
      const expected = works[work](new Uint8Array(input));
      const spare: Uint8Array[] = [];
      return async () => {
        const bytes = isMoved ? (spare.pop() ?? new Uint8Array(input)) : input;
        const reply = await pool.run({ sequence: 0, busyMs: 0, bytes, isMoved, work });
        if (typeof reply === 'number' || Buffer.compare(reply, expected) !== 0)
          throw new DeliveryError('a task got a wrong result');
        if (isMoved) spare.push(reply);
        return 1;
      };
    },
  });
  return [
    operation('gzip', 'gzip of 256 KiB', records),
    operation('json', 'parsing and filtering 256 KiB of JSON', records),
    operation('sha256', 'SHA-256 of 4 MiB', pixels),
    operation('image', 'turning a moved image of 4 MiB gray', pixels),
  ];
}
