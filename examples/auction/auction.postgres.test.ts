/** Two instances of the auction house on one PostgreSQL. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { expect, onTestFinished, test } from 'vitest';
import { RealPostgres } from '../../packages/storage/test/stores/postgres/real-postgres.ts';

const program = fileURLToPath(new URL('../dist/auction/main.js', import.meta.url));

test('a bid at one instance counts at the other', { tags: ['long'] }, async () => {
  await using server = await RealPostgres.start();
  const serve = async (): Promise<string> => {
    const child = spawn(process.execPath, [program, server.url, '0'], {
      stdio: ['ignore', 'pipe', 'ignore'],
    });
    onTestFinished(() => void child.kill('SIGKILL'));
    return (await once(createInterface(child.stdout), 'line'))[0];
  };
  const [one, other] = await Promise.all([serve(), serve()]);
  const bid = async (url: string, amount: number): Promise<number> =>
    (await fetch(`${url}/bids/atlas?bidder=Ada&amount=${amount}`, { method: 'PUT' })).status;
  expect([await bid(one, 40), await bid(other, 30), await bid(other, 50)]).toEqual([204, 409, 204]);
});
