/** A preload that sets the clock of every thread back by a day. */
const { now } = Date;
Date.now = () => now() - 86_400_000;
