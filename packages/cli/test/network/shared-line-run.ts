/**
 * The run of `shared-line.network.test.ts`. Without arguments it is the router, and starts itself on two machines: a member,
 * and a client that uploads to it. It exits with 1 if an upload got too little of the line.
 */
import { spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import { Cluster } from '@quorate/cluster';
import { newSecret } from '@quorate/core/internal';
import { Files } from '@quorate/services';
import { Router } from './router.ts';

const mbits = 20;
const uploadBytes = 8_000_000;
/** Two TCP transfers do not split a line evenly within seconds either. */
const shareMin = 0.18;
const sinkPort = 7500;
const patient = { timeoutMs: 120_000 };
const [role, address = '', secret = ''] = process.argv.slice(2);
const [host = ''] = address.split(':');
const options = { nodes: { a: address }, secret };

async function route(): Promise<void> {
  const router = new Router();
  const machines = { member: router.addMachine('member'), client: router.addMachine('client') };
  router.limit(['client', 'member'], mbits, 150);
  const shared = [machines.member.address, newSecret()];
  const exits = Object.entries(machines).map(([name, { enter }]) => {
    const [program = '', ...given] = [...enter, process.execPath, ...process.execArgv, import.meta.filename];
    return once(spawn(program, [...given, name, ...shared], { stdio: 'inherit' }), 'exit');
  });
  const [code] = await Promise.race(exits);
  process.exit(code ?? 1);
}

async function serve(): Promise<void> {
  createServer((socket) => socket.on('error', () => undefined).resume()).listen(sinkPort, host);
  // The router has mounted this directory, and it disappears with the namespaces.
  await Files.open(await Cluster.start({ ...options, here: 'a', storage: { directory: '/run/a' } }), patient);
}

async function upload(): Promise<void> {
  const open = async () => Files.open(await Cluster.connect({ ...options, ...patient }), patient);
  const before = await open();
  const other = connect(sinkPort, host);
  // The kernel cannot buffer this much, so the router's queue has filled when the write ends.
  await new Promise((resolve) => other.write(Buffer.alloc(uploadBytes), resolve));
  const feed = (): void => void other.write(Buffer.alloc(2 ** 20), feed);
  feed();
  for (const [when, files] of Object.entries({ before, after: await open() })) {
    const beganMs = performance.now();
    await files.writeFile(`/${when}`, randomBytes(uploadBytes), patient);
    const share = uploadBytes / (performance.now() - beganMs) / (125 * mbits);
    console.log(
      `A link that opened ${when} the other transfer got ${Math.round(100 * share)} % of the line.`,
    );
    if (share < shareMin) process.exitCode = 1;
  }
  process.exit();
}

if (role === 'member') await serve();
else if (role === 'client') await upload();
else await route();
