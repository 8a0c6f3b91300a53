/** The cluster of the recipes that call their actors through `embed`. */
import { embed } from 'quorate/embed';
import account from './actors/account.ts';
import history from './actors/history.ts';
import report from './actors/report.ts';
import summary from './actors/summary.ts';
import { accountPartitions } from './partitions.ts';

export const quorate = embed({
  actors: { account, history, report },
  workflows: { summary },
  stateMachines: accountPartitions,
  jobs: { threads: false },
  nodes: 6,
  storage: { directory: './recipes-data' },
});
