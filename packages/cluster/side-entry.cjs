// The file that piscina loads in each side thread. Piscina tries `require` first, and Node 20 aborts the whole process if a
// thread is terminated while it requires an ES module. It awaits the export, so the module can be imported instead.
exports.__esModule = true;
exports.default = new Promise((resolve) => {
  import('./dist/platform/side-thread.js').then(
    (module) => resolve(module.default),
    // Node remembers a failed import, so the thread has to end. Piscina would ignore a rejection and keep it.
    (error) =>
      setImmediate(() => {
        throw error;
      }),
  );
});
