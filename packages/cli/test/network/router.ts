/**
 * Machines as network namespaces around a router, which is the namespace of this process. A cut is a routing rule that
 * discards packets silently, so that neither side is told.
 */
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';

/**
 * Runs a program as root of new user, network, mount and PID namespaces, which have no route to the outside. When the
 * program ends, the kernel ends every process in them, and removes their interfaces and mounts.
 */
const isolated = ['unshare', '-Urnmpf', '--kill-child', '--mount-proc'] as const;

/** Debian keeps `ip` out of the path of ordinary users. */
const environment = { ...process.env, PATH: `${process.env['PATH']}:/usr/sbin:/sbin` };

/** `ip netns` keeps its names in `/run`, which belongs to the real root. */
const setUp = 'mount -t tmpfs none /run && ip link set lo up && echo 1 > /proc/sys/net/ipv4/ip_forward';

/** @returns a sentence if this system does not let the test make its network */
export function whyNoNamespaces(): string | undefined {
  const [program, ...given] = isolated;
  try {
    const trial = `${setUp} && ip netns add trial && ip link add one type veth peer name two && ip rule add blackhole`;
    execFileSync(program, [...given, 'sh', '-c', trial], { env: environment, stdio: 'pipe' });
    return undefined;
  } catch (error) {
    const { stderr, message } = error as Error & { readonly stderr?: Buffer };
    const cause = stderr?.toString().trim() || message;
    const obstacle = `this test needs Linux with unshare, iproute2 and unprivileged user namespaces (${cause})`;
    if (process.env['QUORATE_REQUIRE_NAMESPACES']) throw new Error(obstacle);
    return obstacle;
  }
}

/** Runs a script of this directory in namespaces of its own, where it can make a {@link Router}. */
export async function runIsolated(
  script: string,
  parameters: readonly string[],
  signal: AbortSignal,
): Promise<{ code: number | null; output: string }> {
  const [program, ...given] = isolated;
  const node = [process.execPath, '--import', 'tsx', join(import.meta.dirname, script)];
  const run = spawn(program, [...given, ...node, ...parameters], {
    env: environment,
    signal,
    killSignal: 'SIGKILL',
  });
  const [printed, errors, [code]] = await Promise.all([
    text(run.stdout),
    text(run.stderr),
    once(run, 'close'),
  ]);
  return { code, output: printed + errors };
}

export type Direction = readonly [from: string, to: string];

export class Router {
  readonly #hosts = new Map<string, string>();

  constructor() {
    if (process.pid !== 1)
      throw new Error(`this changes the network, so it runs only under ${isolated.join(' ')}`);
    execFileSync('sh', ['-c', setUp]);
  }

  addMachine(name: string): { readonly address: string; readonly enter: readonly string[] } {
    const count = this.#hosts.size + 1;
    const subnet = `10.${count >> 8}.${count & 255}`;
    ip([
      `netns add ${name}`,
      `link add to-${name} type veth peer name eth0 netns ${name}`,
      `addr add ${subnet}.1/24 dev to-${name}`,
      `link set to-${name} up`,
    ]);
    ip(
      [
        'link set lo up',
        `addr add ${subnet}.2/24 dev eth0`,
        'link set eth0 up',
        `route add default via ${subnet}.1`,
      ],
      ['-n', name],
    );
    this.#hosts.set(name, `${subnet}.2`);
    return { address: `${subnet}.2:7400`, enter: ['nsenter', `--net=/run/netns/${name}`] };
  }

  /** Slows the line to a machine. The sender uses Reno, which fills the queue, whatever the system's default is. */
  limit([from, to]: Direction, mbits: number, queueMs: number): void {
    this.#useReno(from);
    execFileSync('tc', tokenBucket(`to-${to}`, mbits, queueMs));
  }

  /**
   * Slows all that a machine sends, with one queue for its connections. The packets take a detour within the router for
   * that, because TCP keeps a queue on its own machine short.
   */
  limitUplink(name: string, mbits: number, queueMs: number): void {
    this.#useReno(name);
    const table = 1_000 + [...this.#hosts.keys()].indexOf(name);
    const [nextHop, hardwareAddress] = ['192.0.2.1', '02:00:00:00:00:01'];
    ip([
      `link add up-${name} type veth peer name in-${name} address ${hardwareAddress}`,
      `link set up-${name} up`,
      `link set in-${name} up`,
      `neigh add ${nextHop} lladdr ${hardwareAddress} dev up-${name}`,
      `route add default via ${nextHop} dev up-${name} onlink table ${table}`,
    ]);
    for (const device of ['all', `in-${name}`])
      writeFileSync(`/proc/sys/net/ipv4/conf/${device}/rp_filter`, '0');
    execFileSync('tc', tokenBucket(`up-${name}`, mbits, queueMs));
    ip([`rule add iif to-${name} lookup ${table}`]);
  }

  /** What has been sent to a machine so far, including the headers of its packets. */
  bytesTo(name: string): number {
    const [link] = JSON.parse(
      execFileSync('ip', ['-j', '-s', 'link', 'show', `to-${name}`], { encoding: 'utf8' }),
    );
    return link.stats64.tx.bytes;
  }

  /** @returns the function that heals this cut */
  cut(directions: readonly Direction[]): () => void {
    const rules = directions.map(
      ([from, to]) => `from ${this.#hosts.get(from)} to ${this.#hosts.get(to)} blackhole`,
    );
    ip(rules.map((rule) => `rule add ${rule}`));
    return () => ip(rules.map((rule) => `rule del ${rule}`));
  }

  #useReno(name: string): void {
    const gateway = this.#hosts.get(name)?.replace(/2$/, '1');
    ip(['link set eth0 gso_max_segs 1', `route change default via ${gateway} congctl reno`], ['-n', name]);
  }
}

function tokenBucket(device: string, mbits: number, queueMs: number): string[] {
  return `qdisc add dev ${device} root tbf rate ${mbits}mbit burst 16k latency ${queueMs}ms`.split(' ');
}

function ip(commands: readonly string[], flags: readonly string[] = []): void {
  execFileSync('ip', [...flags, '-batch', '-'], { input: `${commands.join('\n')}\n` });
}
