import { defineRejection } from 'quorate';
import { collection, defineDurableActor } from 'quorate/services';

export const Changed = defineRejection('CHANGED');

interface Booking {
  readonly hour: number;
  readonly guest: string;
}

export default defineDurableActor({
  state: {},
  collections: { guests: collection<number, string>() },
  methods: {
    book({ collections: { guests } }, { hour, guest }: Booking) {
      if (guests.has(hour)) throw new Changed('This hour is taken.');
      guests.set(hour, guest);
    },
    cancel({ collections: { guests } }, { hour, guest }: Booking) {
      if (guests.get(hour) !== guest) throw new Changed('This booking has changed.');
      guests.delete(hour);
    },
  },
  transactions: {
    swap([one, other = one], first: Booking, second: Booking) {
      this.cancel(one, first);
      this.cancel(other, second);
      this.book(one, { hour: first.hour, guest: second.guest });
      this.book(other, { hour: second.hour, guest: first.guest });
    },
  },
});
