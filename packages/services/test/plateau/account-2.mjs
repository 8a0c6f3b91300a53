/** The second release keeps cents, and has an index that needs its migration. */
import { defineDurableActor } from '@quorate/services';
import { accountWith } from './account-1.mjs';

export default defineDurableActor({
  ...accountWith((state) => (state.cents += 100)),
  state: { cents: 0 },
  indexes: { byCents: ['cents'] },
  migrations: [({ euros }) => ({ cents: 100 * euros })],
});
