/** A framework has to tell the handler that a page has closed, and must not buffer for one that does not read. */
import { expect, test } from 'vitest';
import type { Server } from './server.ts';
import { beforeRenewal, type RoomEvent, say, watch } from './visitor.ts';

const roomsOf = (count: number): string[] => Array.from({ length: count }, (_, at) => `room-${at}`);

export function testPages(serve: () => Promise<Server>): void {
  test('a closed page ends its watch', async () => {
    const server = await serve();
    const rooms = roomsOf(200);
    /** Ten pages take all 2,000 watches that one caller may hold, so the next are rejected unless those have ended. */
    async function withTenPages(meanwhile?: () => Promise<void>): Promise<number> {
      const pages = Array.from({ length: 10 }, () => watch(server, rooms));
      let views = 0;
      for (const page of pages) for (const _ of rooms) if ((await page.next()).value?.view === null) views++;
      await meanwhile?.();
      for (const page of pages) await page.return();
      return views;
    }

    const views = await withTenPages(async () => {
      const eleventh = watch(server, ['lobby']);
      expect((await eleventh.next()).value).toMatchObject({ problem: { status: 429 } });
      await eleventh.return();
    });
    expect(views).toBe(2_000);
    await expect.poll(withTenPages, beforeRenewal).toBe(2_000);
  });

  test('a stalled page costs bounded memory', async ({ annotate }) => {
    const server = await serve();
    const [rooms, rounds, text] = [roomsOf(20), 25, 'x'.repeat(60_000)];
    /** Reads until each room has that count. @returns the megabytes of the views */
    async function readUntil(page: AsyncIterator<RoomEvent, void>, count: number): Promise<number> {
      let megabytes = 0;
      for (let left = rooms.length; left > 0; ) {
        const { view } = (await page.next()).value ?? expect.fail('The stream has ended.');
        megabytes += (view?.last.length ?? 0) / 1e6;
        if (view?.count === count) left--;
      }
      return megabytes;
    }
    const [reading, stalled] = [watch(server, rooms), watch(server, rooms)];
    for (const page of [reading, stalled]) await page.next();

    let offered = 0;
    for (let round = 1; round <= rounds; round++) {
      await Promise.all(rooms.map((room) => say(server, room, text)));
      offered += await readUntil(reading, round);
    }
    // Whatever the server has kept for the page arrives now, after what the buffers of the sockets hold.
    const kept = await readUntil(stalled, rounds);
    for (const page of [reading, stalled]) await page.return();
    await annotate(`${kept.toFixed(1)} of ${offered.toFixed(1)} MB were kept for the stalled page`);
    expect(kept).toBeLessThan(offered / 2);
  });
}
