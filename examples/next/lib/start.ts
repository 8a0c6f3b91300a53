/** Starts the cluster with the server, so that timers and jobs run before the first request. */
import { quorate } from './quorate';

// Next.js waits for its open streams before it exits, and closing the cluster ends them.
for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => quorate.close());
// If this threw, Next.js would fail every request from then on. This way, the next request tries again.
await quorate.open().catch(console.error);
