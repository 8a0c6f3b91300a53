/** A preload that sets the clock of every thread ahead by a hundred years. */
const { now } = Date;
Date.now = () => now() + 36_500 * 86_400_000;
