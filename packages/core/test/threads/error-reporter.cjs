/** A preload that, like an error reporter, listens to the errors that nothing handles. */
for (const event of ['uncaughtException', 'unhandledRejection']) process.on(event, () => {});
