// The file that piscina loads in each task thread. Piscina tries `require` first, and Node 20 aborts the whole process if a
// thread is terminated while it requires an ES module. It awaits the export, so the module can be imported instead.
exports.__esModule = true;
// An uncaught error has to end the thread, or its attempt would hang. A listener from a preload would prevent that.
process.removeAllListeners('uncaughtException').removeAllListeners('unhandledRejection');
// So would a capture callback. That of an active domain cannot be removed.
if (process.hasUncaughtExceptionCaptureCallback() && !process.domain)
  process.setUncaughtExceptionCaptureCallback(null);
exports.default = new Promise((resolve) => {
  import('./dist/jobs/task-thread.js').then(
    (module) => resolve(module.default),
    // Node remembers a failed import, so the thread has to end. Piscina would ignore a rejection and keep it.
    (error) =>
      setImmediate(() => {
        throw error;
      }),
  );
});
