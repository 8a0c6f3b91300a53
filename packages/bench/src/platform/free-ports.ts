/** Ports on loopback for members, which must know each other's before they start. */
import { randomInt } from 'node:crypto';
import { createServer } from 'node:net';

/** Free ports below the range from which the system assigns them, so that none is taken while its member is down. */
export async function freePorts(count: number): Promise<number[]> {
  const ports = new Set<number>();
  while (ports.size < count) {
    const port = randomInt(20_000, 30_000);
    const server = createServer();
    await new Promise<void>((resolve, reject) => {
      server.once('error', (error: NodeJS.ErrnoException) =>
        error.code === 'EADDRINUSE' ? resolve() : reject(error),
      );
      server.listen(port, '127.0.0.1', () => {
        ports.add(port);
        server.close(() => resolve());
      });
    });
  }
  return [...ports];
}
