// @module-tag slow
/** What the routes of the auction house tell a browser. */
import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import { Cluster } from 'quorate';
import { expect, onTestFinished, test, vi } from 'vitest';
import { openHouse } from './house.ts';
import { auctionServer } from './server.ts';

test('a visitor learns why a bid is rejected, and only the log gets internal errors', async () => {
  const stateMachines = { auction: new URL('../dist/auction/auction.js', import.meta.url) };
  await using cluster = await Cluster.start({ nodes: 1, storage: 'memory', stateMachines });
  const server = auctionServer(await openHouse(cluster)).listen(0, '127.0.0.1');
  const log = vi.spyOn(console, 'error').mockReturnValue();
  onTestFinished(() => {
    log.mockRestore();
    server.close().closeAllConnections();
  });
  await once(server, 'listening');
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  async function bid(id: string): Promise<string> {
    const response = await fetch(`${url}/bids/${id}?bidder=Ada&amount=5`, { method: 'PUT' });
    return `${response.status} ${await response.text()}`;
  }

  expect((await fetch(`${url}/events`)).headers.get('x-accel-buffering')).toBe('no');
  expect(await bid('lamp')).toBe('409 This auction is not open.');
  expect(await bid('x'.repeat(2_000))).toBe('400 This is not the id of an auction.');
  await cluster.stop();
  expect(await bid('lamp')).toBe('503 The server could not confirm your request.');
  expect(log.mock.calls).toEqual([[expect.objectContaining({ code: 'ERR_STOPPED' })]]);
});
