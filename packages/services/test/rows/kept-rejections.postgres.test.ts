/** The option `keepsRejection` on rows. */
import { test } from 'vitest';
import { debtsModule, expectKeptRejections } from '../contract/kept-rejections.ts';
import { onRows, Site } from './site.ts';

const withDebts = { stateMachines: { debts: debtsModule } };

test('all attempts with one key get the same rejection, which changes no actor', async () => {
  await using site = new Site();
  const server = await site.server();
  const start = async () => (await site.start(onRows(server), debtsModule, withDebts)).cluster;
  await expectKeptRejections(await start(), await start());
});
