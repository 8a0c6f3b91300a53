/** Durable actors as rows of PostgreSQL, in the thread of a node. See `docs/design/actor-rows.md`. */
import { notOnRows, type RowHome, type RowHost } from '@quorate/consensus/internal';
import type { ActorCode } from '../thread/task-runner.ts';
import { AgreedTime } from './agreed-time.ts';
import { Poller } from './poller.ts';
import { RowGroup } from './row-group.ts';

export function startRowHome(host: RowHost): RowHome {
  const time = new AgreedTime(host);
  const poller = new Poller(host, time);
  return {
    async open({ name, code: given, threads, register }) {
      const code = given as ActorCode;
      for (const part of ['collections', 'tasks'] as const)
        if (code.handlers[part].size > 0) throw notOnRows(`the ${part} of the actors "${name}"`);
      return RowGroup.open({ host, time, poller, name, code, threads, kind: await register() });
    },
  };
}
