/** What goes wrong while the operator works. No fault destroys data. */

import type { Random } from '@quorate/core';
import { noEtcdFaults, oneOf, type Process, usualEtcdFaults } from '@quorate/simulation/internal';
import { isStore, type Way } from './plan.ts';
import type { Run } from './run.ts';
import { strikeScratch } from './scratch-faults.ts';
import type { Server } from './server.ts';
import { MemberSite, type Site } from './site.ts';

interface Strike {
  readonly run: Run;
  readonly random: Random;
  readonly site: Site;
  readonly target: Server;
  readonly durationMs: number;
}

export interface Fault {
  readonly what: string;
  readonly end?: () => void;
  /** Whether it keeps the cluster from losing a member, so that the health must not be `ok`. */
  readonly weakens?: () => boolean;
  /** The servers besides the target whose writes may fail for as long as it lasts. */
  readonly hinders?: readonly Server[];
  /** The servers that may miss a change of members because of it. */
  readonly cutsOff?: readonly Server[];
}

export const strikes = {
  kill({ target }) {
    target.process?.kill();
    return { what: `${target.name} is killed` };
  },
  power({ target: { machine } }) {
    machine.losePower();
    return { what: `the machine ${machine.name} loses power` };
  },
  pause({ target }) {
    const { name, process } = target;
    if (process?.clock.isPaused !== false) return undefined;
    process.pause();
    return { what: `${name} is paused`, end: () => process.resume(), cutsOff: [target] };
  },
  thread({ random, target }) {
    const { process } = target;
    if (process === undefined || process.nodes.size === 0) return undefined;
    const name = oneOf(random, [...process.nodes.keys()]);
    target.crashThread(name);
    return { what: `the thread of node ${name} crashes in ${process.name}` };
  },
  memory({ run, site, target, durationMs }) {
    const { process } = target;
    if (process === undefined || process.memory.leakedShare > 0) return undefined;
    const ownsDirectory = site.terminal === target.machine && process.nodes.size > 0;
    process.memory.leakedShare = 0.8;
    run.outage.lacksRoomFor(durationMs);
    return {
      what: `the heap of ${target.name} is nearly full`,
      end: () => void Object.assign(process.memory, { leakedShare: 0 }),
      weakens: () => process.isRunning && (ownsDirectory || isMember(site, target)),
      hinders: site.servers,
    };
  },
  appMemory({ target: { name, process } }) {
    if (process === undefined) return undefined;
    process.memory.appShare = 0.88;
    return { what: `the app's own data nearly fills the container of ${name}` };
  },
  drift({ random, target: { name, machine } }) {
    const seconds = oneOf(random, [-3_600, -5, 5, 5, 3_600]);
    machine.jumpWall(seconds * 1_000);
    return { what: `the clock of ${name} is off by ${seconds} s` };
  },
  oneWay({ run, random, site, target, durationMs }) {
    const other = oneOf(
      random,
      site.servers.filter((server) => server !== target),
    );
    run.world.routes.cut(target.machine.name, other.machine.name, durationMs);
    return {
      what: `nothing gets from ${target.name} to ${other.name}`,
      end: () => undefined,
      weakens: () => isMember(site, target) && isMember(site, other),
      hinders: [other],
      cutsOff: [target, other],
    };
  },
  isolation({ run: { world }, site, target, durationMs }) {
    for (const { machine } of site.servers.filter((server) => server !== target)) {
      world.routes.cut(target.machine.name, machine.name, durationMs);
      world.routes.cut(machine.name, target.machine.name, durationMs);
    }
    return {
      what: `${target.name} is cut off`,
      end: () => undefined,
      weakens: () => isMember(site, target),
      cutsOff: [target],
    };
  },
  blockedPort({ run: { world }, site, target: { name, machine }, durationMs }) {
    for (const { name: from } of [site.terminal, ...site.servers.map((server) => server.machine)])
      world.routes.divert({ from, address: `${machine.name}:7400`, to: 'nowhere' }, durationMs);
    for (const end of world.routes.endsAt(machine.name)) end.reset();
    return { what: `the port of ${name} is blocked`, end: () => undefined };
  },
  deafToEtcd({ target: { name, process } }) {
    const store = process?.store;
    if (store === undefined) return undefined;
    store.isDeaf = true;
    return {
      what: `nothing gets from etcd to ${name}`,
      end: () => void Object.assign(store, { isDeaf: false }),
    };
  },
  lossyEtcd({ run: { world } }) {
    world.etcd.faults = usualEtcdFaults;
    return {
      what: 'etcd loses and delays messages',
      end: () => void Object.assign(world.etcd, { faults: noEtcdFaults }),
    };
  },
  etcdOutage({ run: { world } }) {
    world.etcd.isDown = true;
    return { what: 'etcd is down', end: () => void Object.assign(world.etcd, { isDown: false }) };
  },
  refusedByPostgres({ run: { world }, target: { name, process } }) {
    if (process === undefined) return undefined;
    world.postgres.refused.add(process.name);
    return {
      what: `${name} cannot reach PostgreSQL`,
      end: () => void world.postgres.refused.delete(process.name),
    };
  },
  lossyPostgres({ run: { world } }) {
    world.postgres.resetChance = 0.05;
    return {
      what: 'connections to PostgreSQL are reset',
      end: () => void Object.assign(world.postgres, { resetChance: 0 }),
    };
  },
  postgresAtLimit({ run: { world } }) {
    world.postgres.isAtLimit = true;
    return {
      what: 'PostgreSQL accepts no more connections',
      end: () => void Object.assign(world.postgres, { isAtLimit: false }),
    };
  },
  postgresOutage({ run: { world } }) {
    world.postgres.isDown = true;
    world.postgres.restart();
    return { what: 'PostgreSQL is down', end: () => void Object.assign(world.postgres, { isDown: false }) };
  },
  postgresFailOver({ run: { world } }) {
    world.postgres.failOver();
    return { what: 'PostgreSQL fails over to a standby that has every commit' };
  },
} satisfies Record<string, (strike: Strike) => Fault | undefined>;

const everywhere = ['kill', 'power', 'pause', 'thread', 'memory'] as const;
const kindsByWay: Record<Way, readonly (keyof typeof strikes)[]> = {
  'one-process': everywhere,
  'shared-directory': [...everywhere, 'kill'],
  machines: [...everywhere, 'oneWay', 'oneWay', 'oneWay', 'isolation', 'blockedPort'],
  etcd: [...everywhere, 'deafToEtcd', 'lossyEtcd', 'lossyEtcd', 'etcdOutage'],
  postgres: [
    ...everywhere,
    'refusedByPostgres',
    'lossyPostgres',
    'lossyPostgres',
    'postgresAtLimit',
    'postgresOutage',
    'postgresFailOver',
  ],
};

/** A link is given up after two election timeouts of silence, and the members then tell each other. */
export const noticeMs = 3_500;

function isMember(site: Site, server: Server): boolean {
  return site instanceof MemberSite && site.members.includes(server.name) && site.servers.includes(server);
}

export class Faults {
  readonly #site: Site;
  /** With the times at which they began. */
  readonly #active = new Map<Fault, number>();
  readonly #slowMachines = new Set<string>();
  readonly #cutOff = new Set<Process>();
  #rounds = 0;
  #pending = 0;
  #wrongClock: { readonly server: Server; readonly offsetMs: number } | undefined;

  constructor(site: Site) {
    this.#site = site;
  }

  get isCalm(): boolean {
    return this.#pending === 0;
  }

  /** Lets up to two faults begin within the next seconds. */
  strike(): void {
    const { run, way } = this.#site;
    const random = run.random.fork(`faults ${++this.#rounds}`);
    for (let left = random.below(3); left > 0; left--)
      run.background(this.#strikeOnce(random.fork(`strike ${left}`)));
    if (way === 'machines' && random.chance(0.3)) this.#slowDown(random);
    if (random.chance(0.3)) this.#setClock(random);
    if (isStore(way) && run.has('scratchFaults')) run.background(this.#strikeScratch(random.fork('scratch')));
  }

  async calm(): Promise<void> {
    this.correctClock();
    while (!this.isCalm) await this.#site.run.world.sleep(100);
  }

  /** The fault that a health check which began at `askedMs` must have reported. */
  evident(askedMs: number): string | undefined {
    return [...this.#active].find(
      ([fault, sinceMs]) => askedMs - sinceMs > noticeMs && fault.weakens?.(),
    )?.[0].what;
  }

  /** Whether the server's current process has ever been paused or cut off. */
  hasCutOff({ process }: Server): boolean {
    return process !== undefined && this.#cutOff.has(process);
  }

  isClockAheadBesides(server: Server): boolean {
    return (
      this.#wrongClock !== undefined && this.#wrongClock.server !== server && this.#wrongClock.offsetMs > 0
    );
  }

  /** It has to be called before a step after which the wrong clock could be more than a minority. */
  correctClock(): void {
    if (this.#wrongClock === undefined) return;
    const { server, offsetMs } = this.#wrongClock;
    this.#wrongClock = undefined;
    server.machine.jumpWall(-offsetMs);
    this.#site.run.tell(`the clock of ${server.name} is corrected`);
  }

  #setClock(random: Random): void {
    const site = this.#site;
    const { run } = site;
    const clocks = site.servers.filter((server) => isStore(site.way) || isMember(site, server));
    if (clocks.length < 3 || this.#wrongClock !== undefined) return;
    const hours = oneOf(random, [-1, 1, 24]);
    const wrong = { server: oneOf(random, site.servers), offsetMs: hours * 3_600_000 };
    this.#wrongClock = wrong;
    wrong.server.machine.jumpWall(wrong.offsetMs);
    run.tell(`fault: the clock of ${wrong.server.name} is off by ${hours} h`);
    run.world.time.after(12_000, () => this.#wrongClock === wrong && this.correctClock());
  }

  /** A slow line is not a failure, so it stays slow. */
  #slowDown(random: Random): void {
    const { run, servers } = this.#site;
    const { name } = oneOf(random, servers).machine;
    if (this.#slowMachines.has(name)) return;
    const mbits = oneOf(random, [1, 5]);
    this.#slowMachines.add(name);
    run.world.routes.limit(name, mbits);
    run.tell(`fault: the line of the machine ${name} carries ${mbits} Mbit/s from now on`);
  }

  async #strikeScratch(random: Random): Promise<void> {
    this.#pending += 1;
    await strikeScratch(this.#site, random);
    this.#pending -= 1;
  }

  async #strikeOnce(random: Random): Promise<void> {
    const site = this.#site;
    const { run } = site;
    const { world } = run;
    this.#pending += 1;
    await world.sleep(random.next() * oneOf(random, [100, 500, 2_000]));
    const durationMs = oneOf(random, [300, 2_000, 5_000]);
    const strike = { run, random, site, target: oneOf(random, site.servers), durationMs };
    const fault: Fault | undefined =
      site.servers.length === 0 ? undefined : strikes[oneOf(random, kindsByWay[site.way])](strike);
    if (fault !== undefined) run.tell(`fault: ${fault.what}${fault.end ? ` for ${durationMs} ms` : ''}`);
    for (const { process } of fault?.cutsOff ?? []) if (process !== undefined) this.#cutOff.add(process);
    if (fault?.end !== undefined) {
      this.#active.set(fault, run.nowMs);
      await world.sleep(durationMs);
      this.#active.delete(fault);
      fault.end();
    }
    this.#pending -= 1;
  }
}
