/**
 * Loaded into every disk thread before our code. The kernel blocks a write or sync of a file in a node's folder while
 * there is a pipe named `<folder>.held-<call>` beside the folder.
 *
 * The file is named like the loader of Plug'n'Play, which is the only preload that a disk thread accepts.
 */
const fs = require('node:fs');

for (const name of ['writevSync', 'fdatasyncSync']) {
  const call = fs[name];
  fs[name] = (descriptor, ...rest) => {
    const path = fs.readlinkSync(`/proc/self/fd/${descriptor}`);
    const folder = /^(.*?\/[a-e])\//.exec(path)?.[1];
    const pipe = `${folder}.held-${name}`;
    // Opening a pipe for reading blocks until somebody opens it for writing.
    if (fs.existsSync(pipe)) fs.closeSync(fs.openSync(pipe, 'r'));
    return call(descriptor, ...rest);
  };
}
