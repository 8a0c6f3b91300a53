/** For `--require`: adds the milliseconds in a file to the wall clock of every thread. */
const { readFileSync } = require('node:fs');

const { now } = Date;
Date.now = () => now() + Number(readFileSync(process.env.QUORATE_SKEW_FILE, 'utf8'));
