/** The command `quorate`. It ends with the test that started it, even if the test is killed. */
process.once('disconnect', () => process.exit(1));
process.channel.unref();
await import('../packages/cli/bin/quorate.js');
