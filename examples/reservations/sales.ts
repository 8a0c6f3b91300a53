/** Sells several seats together or not at all. */
import { crc32 } from 'node:zlib';
import { defineRejection, defineStateMachine } from 'quorate';

export const Taken = defineRejection<{ seat: string }>('TAKEN');

type Sale = { seats: string[]; buyer: string };

export default defineStateMachine<Sale, { buyerOf: string }, number, string | null>({ version: 1 }, () => {
  const buyers = new Map<string, string>();
  let checksum = 0;

  function sell(seat: string, buyer: string): void {
    buyers.set(seat, buyer);
    checksum = (checksum + crc32(`${seat} ${buyer}`)) % 2 ** 32;
  }

  return {
    apply({ seats, buyer }) {
      const seat = seats.find((wanted) => buyers.has(wanted));
      if (seat !== undefined) throw new Taken(`${seat} is taken`, { seat });
      for (const free of new Set(seats)) sell(free, buyer);
      return buyers.size;
    },
    query: ({ buyerOf }) => buyers.get(buyerOf) ?? null,
    snapshot: () => buyers,
    restore(saved) {
      for (const [seat, buyer] of saved as typeof buyers) sell(seat, buyer);
    },
    digest: () => checksum,
  };
});
