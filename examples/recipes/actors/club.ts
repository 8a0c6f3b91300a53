/** An actor that sends messages to partitioned accounts. */
import { defineDurableActor } from 'quorate/services';
import { partitionOf } from '../partitions.ts';
import type account from './account.ts';

export default defineDurableActor({
  state: {},
  methods: {
    collectFees({ send }, readers: string[], cents: number) {
      for (const reader of readers) send<typeof account>(partitionOf(reader), reader).charge(cents);
    },
  },
});
