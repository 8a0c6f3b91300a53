/** The second release keeps cents, and has an index and a column that need its migration. */
import { defineDurableActor } from '@quorate/services';
import { accountWith } from './account-1.mjs';
import { withTable } from './views.mjs';

export default defineDurableActor({
  ...accountWith((state) => (state.cents += 100)),
  state: { cents: 0, bills: 0 },
  ...withTable({ cents: 'integer', bills: 'integer' }),
  indexes: { byCents: ['cents'] },
  migrations: [({ euros, bills }) => ({ cents: 100 * euros, bills })],
});
