/** Runs before each test file. Without a seed fast-check takes one from the clock, and a test could fail by chance. */
import fc from 'fast-check';

fc.configureGlobal({ seed: 1 });
