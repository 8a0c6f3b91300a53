import { expect, test, vi } from 'vitest';
import { NodeMachines } from '../../cluster/src/node/node-machines.ts';
import { realPlatform } from '../../cluster/src/platform/platform.ts';
import { defineSqlMachine, type Sql } from '../src/index.ts';

test('a node tries a schema once, however often it is asked', async () => {
  const schema = vi.fn((sql: Sql) => sql.run('select absent'));
  const definition = defineSqlMachine({ version: 1, schema }, () => ({ apply() {}, query() {} }));
  const platform = { ...realPlatform, loadModule: async () => ({ default: definition }) };
  const machines = new NodeMachines({ stateMachines: new Map() }, platform);
  const ask = () => machines.receive({ type: 'try-machine', module: 'file:///machine.js' });
  await Promise.all([ask(), ask()].map((answer) => expect(answer).rejects.toThrow(/no such column/)));
  await expect(ask()).rejects.toThrow(/no such column/);
  expect(schema).toHaveBeenCalledOnce();
});
