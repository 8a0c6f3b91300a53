/** Sells several seats together or not at all. */
import { crc32 } from 'node:zlib';
import { byType, defineRejection, defineStateMachine } from 'quorate';

export const Taken = defineRejection<{ seat: string }>('TAKEN');

export default defineStateMachine({ version: 1 }, () => {
  const buyers = new Map<string, string>();
  let checksum = 0;

  function assign(seat: string, buyer: string): void {
    buyers.set(seat, buyer);
    checksum = (checksum + crc32(`${seat} ${buyer}`)) % 2 ** 32;
  }

  return {
    apply: byType({
      sell({ seats, buyer }: { seats: string[]; buyer: string }) {
        const seat = seats.find((wanted) => buyers.has(wanted));
        if (seat !== undefined) throw new Taken(`${seat} is taken`, { seat });
        for (const free of new Set(seats)) assign(free, buyer);
        return buyers.size;
      },
    }),
    query: byType({
      buyer: ({ seat }: { seat: string }) => buyers.get(seat) ?? null,
      sold: () => buyers.size,
    }),
    snapshot: () => buyers,
    restore(saved) {
      for (const [seat, buyer] of saved as typeof buyers) assign(seat, buyer);
    },
    digest: () => checksum,
  };
});
