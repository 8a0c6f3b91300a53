/** A worker of Vitest outlives a Vitest that is killed, and would keep the processes of its test running for many minutes. */
process.once('disconnect', () => process.kill(process.pid, 'SIGKILL'));
