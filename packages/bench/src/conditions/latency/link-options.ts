/** The options that describe the links between the nodes. */
import { optionInvalid } from '@quorate/core';
import type { LinkDelay, Links } from '../../measurement/result.ts';
import { option, share } from '../../platform/options.ts';
import { type NamedMatrix, readDelay, readLatency, readRoundTrips } from './read-latency.ts';

export interface LinkFlags {
  readonly latency?: LinkDelay;
  readonly roundTrips?: NamedMatrix;
  readonly regions?: readonly string[];
  readonly jitter?: number;
  readonly loss?: number;
  readonly nodes?: number;
}

/** The nodes are named by the letters of the alphabet. */
export const nodeNames: readonly string[] = [...'abcdefghijklmnopqrstuvwxyz'];

export const linkNotes = `Links:
  --latency delays each message between nodes, in one direction, so a round
  trip takes two delays. A matrix has a row for each sender and a column for
  each receiver, in milliseconds, and sets the number of nodes. Give a CSV file,
  or rows separated by semicolons. Its first node leads.

  --round-trips takes such a matrix for named regions, with the times that ping
  reports. Its diagonal is the round trip within a region. For five nodes:
    --round-trips "us,1,80;eu,80,1" --regions us,us,us,eu,eu

  Such links, like --simulated, stand for separate machines: linearizable reads
  use no lease, nodes get no peer-down notices, a slow leader hands over, and
  the timeouts are those of a networked cluster. If a round trip with its jitter
  takes a heartbeat or longer, the heartbeat and election timeout are raised.`;

export const disturbanceOptions = () => [
  option('--jitter <time>', 'delay each message between nodes by a random time up to this', readDelay),
  option('--loss <share>', 'fraction of the messages between nodes that are lost, 0 to 1', share),
];

export const linkOptions = () => [
  option('--latency <delay|matrix>', 'one-way delay between nodes, such as 20ms, or a matrix', readLatency),
  option(
    '--round-trips <matrix>',
    'round trips between named regions, in place of --latency',
    readRoundTrips,
  ),
  option(
    '--regions <list>',
    'the region of each node, such as us,us,eu (default: one node in each)',
    (_, text) => text.split(',').map((name) => name.trim()),
  ),
  ...disturbanceOptions(),
];

/** @throws CodedError `ERR_OPTION_INVALID` */
export function linksOf(flags: LinkFlags, delayDefaultMs = 0): Links {
  const { jitter, loss, latency = delayDefaultMs } = flags;
  const links = {
    ...(latency || jitter || loss ? { linkDelayMs: latency } : {}),
    ...(jitter ? { jitterMs: jitter } : {}),
    ...(loss ? { loss } : {}),
  };
  if (flags.roundTrips !== undefined) return { ...links, ...regionalLinks(flags.roundTrips, flags) };
  if (flags.regions !== undefined)
    throw optionInvalid('--regions', flags.regions.join(','), 'only with --round-trips');
  return links;
}

function regionalLinks(
  { names, matrix }: NamedMatrix,
  { regions = names, latency, nodes }: LinkFlags,
): Links {
  if (latency !== undefined) throw optionInvalid('--latency', String(latency), 'only without --round-trips');
  if (regions.length > nodeNames.length)
    throw optionInvalid('--regions', `${regions.length} nodes`, `at most ${nodeNames.length}`);
  if (nodes !== undefined && nodes !== regions.length)
    throw optionInvalid('--nodes', nodes, `${regions.length}, or --regions with the region of each node`);
  const rows = regions.map((region) => {
    const row = names.findIndex((name) => name.toLowerCase() === region.toLowerCase());
    if (row < 0)
      throw optionInvalid('--regions', region, `the regions of --round-trips: ${names.join(', ')}`);
    return row;
  });
  return {
    regions: rows.map((row) => names[row] as string),
    linkDelayMs: rows.map((row, from) =>
      rows.map((column, to) => (from === to ? 0 : (matrix[row]?.[column] ?? 0) / 2)),
    ),
  };
}

/** The number of nodes, if the links are given for each. */
export function nodeCountOf({ linkDelayMs }: Links): number | undefined {
  return typeof linkDelayMs === 'object' ? linkDelayMs.length : undefined;
}

/** Replaces the name of a region by its first node. */
export function placesOf(names: readonly string[], { regions = [] }: Links): string[] {
  const nodeOf = (name: string): string =>
    nodeNames[regions.findIndex((region) => region.toLowerCase() === name.toLowerCase())] ?? name;
  return [...new Set(names.map(nodeOf))];
}

/** Only the fields of the links, for a result. */
export function onlyLinks({ linkDelayMs, jitterMs, loss, regions }: Links): Links {
  const fields = Object.entries({ linkDelayMs, jitterMs, loss, regions });
  return Object.fromEntries(fields.filter(([, value]) => value !== undefined));
}
