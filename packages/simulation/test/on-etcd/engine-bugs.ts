/** The guards of the engine on etcd, each as the bug that takes it out. */
import { method, type Removal } from '../guards/removal.ts';
import { keys } from './ledger.ts';

const node = 'cluster/src/store/node';

const takesAsNext = (verdict: string): Removal =>
  method(
    `${node}/log-cursor.ts#LogCursor#judgeRecord`,
    (judge) => (self, count) => judge.call(self, count).replace(verdict, 'next'),
  );

export const engineBugs = {
  'a read does not wait for the records that etcd has counted': method(
    `${node}/shared-log.ts#SharedLog#count`,
    (count) => async (self) => (await count.call(self)) && 0,
  ),
  'a record counts although the watch has left out an earlier one': takesAsNext('gap'),
  'a record counts again when the watch repeats it': takesAsNext('known'),
  'a mark is taken from behind a gap': method(`${node}/log-cursor.ts#LogCursor#covers`, () => () => true),
  'an instance counts lease time without a limit': method(
    `${node}/shared-lease-clock.ts#SharedLeaseClock#limitAfter`,
    () => () => Number.POSITIVE_INFINITY,
  ),
  'the log is trimmed by a range of keys': method(
    `${node}/shared-log.ts#SharedLog#write`,
    (write) => (self, guards, operations) => {
      const last = operations.at(-1)?.remove;
      return write.call(
        self,
        guards,
        last?.startsWith(keys.log) ? [{ remove: keys.log, until: last }] : operations,
      );
    },
  ),
} as const;

export type EngineBug = keyof typeof engineBugs;
