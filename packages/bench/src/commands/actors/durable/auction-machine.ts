/** The same auctions as a hand-written state machine. It has a digest and notifies watchers as actors do, but no timers. */
import { crc32 } from 'node:zlib';
import { defineStateMachine, restoreTables, SortedMap, snapshotTables } from '@quorate/consensus';

interface Auction {
  readonly price: number;
  readonly bidder: string;
  readonly closesAtMs: number;
}

type Command =
  | { readonly type: 'open'; readonly id: string; readonly closesAtMs: number }
  | { readonly type: 'bid'; readonly id: string; readonly bidder: string; readonly raise: number };

export default defineStateMachine<Command, string, number, Auction | undefined>({ version: 1 }, () => {
  const auctions = new SortedMap<string, Auction & { readonly hash: number }>();
  let digest = 0;
  const store = (id: string, { price, bidder, closesAtMs }: Auction): number => {
    // The hash is kept, as an actor's is, so that both sides compute one for each call.
    const hash = crc32(`${id} ${price} ${bidder} ${closesAtMs}`);
    digest ^= hash ^ (auctions.exchange(id, { price, bidder, closesAtMs, hash })?.hash ?? 0);
    return price;
  };
  return {
    apply(command, { timeMs, notify }) {
      const { id } = command;
      notify(id);
      if (command.type === 'open') return store(id, { price: 0, bidder: '', closesAtMs: command.closesAtMs });
      const auction = auctions.get(id);
      if (auction === undefined || timeMs >= auction.closesAtMs) throw new Error('the auction is closed');
      return store(id, { ...auction, price: auction.price + command.raise, bidder: command.bidder });
    },
    query: (id) => auctions.get(id),
    digest: () => digest,
    snapshot: () => snapshotTables({ auctions }),
    restore(saved) {
      auctions.clear();
      digest = 0;
      return restoreTables(saved, { auctions: ([id, auction]: [string, Auction]) => store(id, auction) });
    },
  };
});
