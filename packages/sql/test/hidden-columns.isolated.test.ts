import { expect, onTestFinished, test, vi } from 'vitest';
import { replicaWith } from './replica.ts';

test('a column that hides another value of its name causes one warning', () => {
  const warnings = vi.spyOn(process, 'emitWarning').mockImplementation(() => {});
  onTestFinished(() => warnings.mockRestore());
  const { machine } = replicaWith(
    'create table users (id, team, seal)',
    'create table orders (id, user, team, seal)',
    "insert into users values (1, 'red', x'01')",
    "insert into orders values (1, 1, 'red', x'01'), (17, 1, 'red', x'01')",
  );
  const join = 'select * from orders join users on users.id = orders.user';
  const all = (text: string) => machine.query((sql) => sql.all(text));
  expect(all(`${join} where orders.id = 1`)).toMatchObject([{ id: 1 }]);
  expect(warnings).not.toHaveBeenCalled();
  expect([all(join), all(join)]).toMatchObject(Array(2).fill([{ id: 1 }, { id: 1 }]));
  expect(warnings.mock.calls).toEqual([
    [expect.stringContaining('two columns named "id"'), 'QuorateWarning'],
  ]);
});
