/** Mixes an app's own queries into the load of its commands. They take no number in the ledger, where they would count as lost. */
import type { Cluster } from '@quorate/cluster';
import { type CodedError, hasCode, messageOf, seededRandom } from '@quorate/core';
import { moduleInvalid } from '@quorate/core/internal';
import { countError, type Workload } from '../../measurement/load/workload.ts';
import type { Load, WorkloadSettings } from '../kind.ts';
import type { AuditedQuery } from './audited-machine.ts';
import { countRejection } from './rejections.ts';

class Query {
  readonly index: number;

  constructor(index: number) {
    this.index = index;
  }
}

export function withQueries(
  load: Load & { readonly errors: Map<string, number> },
  cluster: Cluster,
  { app, generators, reads, consistency, spread = false, timeoutMs, seed, isRecorded }: WorkloadSettings,
): Load {
  const queryAt = generators?.queryAt;
  if (app === undefined || queryAt === undefined || reads === 0) return load;
  const { operations: commands, errors } = load;
  const random = seededRandom(seed).fork('reads');
  const queryOptions = { consistency, spread, timeoutMs };
  const queryRejections = new Map<string, number>();
  let count = 0;
  let hasAnswer = false;
  let firstRejection: unknown;
  let mistake: unknown;

  const ask = async ({ index }: Query): Promise<void> => {
    try {
      const query = queryAt(index);
      await cluster.query(isRecorded ? ([query] satisfies AuditedQuery) : query, queryOptions);
      hasAnswer = true;
    } catch (error) {
      // The read was served like any other, even if the state machine threw or returned `NotYet`.
      if (!hasCode(error, 'ERR_COMMAND_FAILED')) throw error;
      if ((error as CodedError).details['code'] === 'NOT_YET') hasAnswer = true;
      else firstRejection ??= error;
      countRejection(queryRejections, error as CodedError);
    }
  };

  const operations: Workload<unknown> = {
    next: (process) => (random.chance(reads) ? new Query(count++) : commands.next(process)),
    isRead: (operation) => operation instanceof Query,
    ask: (operation) => (operation instanceof Query ? ask(operation) : commands.ask(operation)),
    succeeded(operation, answer) {
      if (!(operation instanceof Query)) commands.succeeded(operation, answer);
    },
    failed(operation, error) {
      if (!(operation instanceof Query)) return commands.failed(operation, error);
      if (hasCode(error, 'ERR_MODULE_INVALID') || hasCode(error, 'ERR_VALUE_INVALID')) mistake ??= error;
      countError(errors, error);
      return 'failed';
    },
  };

  return {
    ...load,
    operations,
    queryRejections,
    async conclude() {
      if (mistake !== undefined) throw mistake;
      const evidence = await load.conclude();
      if (firstRejection !== undefined && !hasAnswer)
        throw moduleInvalid(app.stateMachine, `rejected every query: ${messageOf(firstRejection)}`);
      if (evidence === undefined) return undefined;
      const verdict = await evidence.judge();
      const verdictNote = `${verdict.verdictNote}; the answers to queries were not checked`;
      return { ...evidence, judge: async () => ({ ...verdict, verdictNote }) };
    },
  };
}
