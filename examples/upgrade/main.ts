/** Three releases of an app on one directory, with crashes: `node examples/dist/upgrade/main.js ./data`. */
import { spawnSync } from 'node:child_process';
import { extname } from 'node:path';
import { fileURLToPath } from 'node:url';

const directory = process.argv[2] ?? './data';
const app = fileURLToPath(new URL(`./app${extname(import.meta.filename)}`, import.meta.url));

function run(version: number, ...crash: string[]): void {
  const { stdout, stderr, signal, status } = spawnSync(
    process.execPath,
    [...process.execArgv, app, `${version}`, directory, ...crash],
    { encoding: 'utf8' },
  );
  process.stdout.write(stdout);
  if (signal !== null) console.log(`version ${version}: ended by ${signal}`);
  else if (status !== 0)
    console.log(`version ${version}: ${/^CodedError: (.*)/m.exec(stderr)?.[1] ?? stderr}`);
}

// After a crash the commands of version 1 are only in the log, and version 2 has to apply them under the old rules.
run(1, 'at-the-end');
run(2, 'in-the-upgrade');
run(2, 'at-the-end');
run(3);
run(2);
