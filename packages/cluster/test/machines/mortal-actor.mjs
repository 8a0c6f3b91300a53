/** A service actor that ends the thread of its node when it gets a message. */
import { defineServiceActor } from '@quorate/cluster';

export default defineServiceActor(() => ({ receive: () => process.exit(1) }));
