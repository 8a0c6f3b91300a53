/**
 * The handshake of a connection: the dialler sends a hello, and the acceptor answers with its own or with a rejection.
 *
 * A hello is a map whose unknown keys are ignored, so that later versions can add to it. See
 * docs/internals/formats.md for the format.
 */
import { isName, nameLengthMax } from '../actor/address.ts';
import type { NodeId } from '../brand.ts';
import { CodedError, type ErrorCode } from '../errors/coded-error.ts';
import { printable } from '../errors/printable.ts';
import { release as ownRelease } from '../release.ts';
import { decodeControlFrame, encodeControlFrame, frameTypeOf, frameTypes } from '../wire/frame.ts';
import { integer, optional, type Schema, schemaViolation, text, tuple } from '../wire/schema.ts';
import type { Access } from './transport.ts';

/** The lowest and the highest. A release also speaks that of the one before, so that members are updated one at a time. */
const wireVersions = [2, 2] as const;

/** The longest frame before the handshake is complete, and the longest ping. */
export const helloBytesMax = 4_096;
/** The longest answer to a hello. It may list the whole cluster, and comes from a peer that the dialler has chosen. */
export const answerBytesMax = 65_536;
/** How long the handshake may take. */
export const helloTimeoutMs = 5_000;
/** How many connections may be in their handshake at once. The oldest gives way to a new one. */
export const handshakesMax = 256;

/** The name of every guest begins with this, so that no dialler can pose as a member or as the app's thread. */
export const guestPrefix = 'app~';
/** The names of guests with the client secret, and only theirs, begin with this. */
export const clientPrefix = `${guestPrefix}client~`;

/** What one end says about itself, and what it expects of the other. */
export interface Hello {
  readonly role: string;
  readonly name: NodeId;
  /** The name that the other end must have. Undefined from a dialler that accepts any node. */
  readonly peer: NodeId | undefined;
  /** Undefined from a dialler that accepts any cluster, and from a node whose cluster is not founded yet. */
  readonly clusterId: string | undefined;
  /** Whether this end offers to exchange pieces and receipts. The link does so if both ends offer it. */
  readonly paces?: boolean | undefined;
  /** The sender's version of Quorate, which `encodeHello` fills in. Releases up to 0.8.0 name none. */
  readonly release?: string | undefined;
  /** Further facts for the layer above, which checks them. */
  readonly about?: unknown;
}

/** `ERR_STOPPED` means "not now", and is no reason for a warning. */
const rejectionCodes: readonly ErrorCode[] = [
  'ERR_STOPPED',
  'ERR_LOG_CORRUPT',
  'ERR_INCOMPATIBLE',
  'ERR_FOREIGN_DATA',
  'ERR_NOT_ALLOWED',
  'ERR_OVERLOADED',
  'ERR_FRAME_INVALID',
];

/** With three bytes for a character, a rejection still fits into a hello's limit. */
const rejectionLengthMax = 1_024;

const versionRange = tuple(integer(1), integer(1));
const shortText = text(nameLengthMax);
const rejection = tuple(shortText, text(helloBytesMax));
const nodeName: Schema<NodeId> = (value, path) => {
  if (isName(value)) return value as NodeId;
  throw schemaViolation(path, 'the name of a node', value);
};

export function encodeHello({ role, name, peer, clusterId, paces, about }: Hello): Uint8Array {
  const body = {
    wire: wireVersions,
    release: ownRelease,
    role,
    name,
    peer: peer ?? null,
    clusterId: clusterId ?? null,
    ...(paces && { paces }),
  };
  return encodeControlFrame(frameTypes.hello, about === undefined ? body : { ...body, about });
}

export function encodeRejection({ code, message }: CodedError): Uint8Array {
  return encodeControlFrame(frameTypes.rejection, [code, message.slice(0, rejectionLengthMax)]);
}

/** @throws CodedError `ERR_FRAME_INVALID`; `ERR_INCOMPATIBLE` without a common wire version */
export function decodeHello(frame: Uint8Array): Hello {
  const body = decodeControlFrame(frameTypes.hello, frame);
  if (typeof body !== 'object' || body === null) throw schemaViolation('hello', 'a map', body);
  const { wire, release, role, name, peer, clusterId, paces, about } = body as Record<
    keyof Hello | 'wire',
    unknown
  >;
  // The versions come first, because the other fields may differ in a version that this release does not speak.
  const [lowest, highest] = versionRange(wire, 'hello.wire');
  if (Math.max(lowest, wireVersions[0]) > Math.min(highest, wireVersions[1])) {
    const ranges = `one speaks ${lowest} to ${highest}, the other ${wireVersions.join(' to ')}`;
    const line = `the two processes have no wire version in common (${ranges}); update Quorate in the process with the lower one, which cannot run beside the other`;
    throw new CodedError('ERR_INCOMPATIBLE', line);
  }
  // Only 0.1.0 also speaks version 1. The later releases speak its version 2, but follow other rules in a cluster.
  if (lowest < wireVersions[0]) {
    const line =
      'one of the two processes runs Quorate 0.1.0, which cannot be a peer of the other. Stop all processes, and update them together';
    throw new CodedError('ERR_INCOMPATIBLE', line);
  }
  return {
    role: shortText(role, 'hello.role'),
    name: nodeName(name, 'hello.name'),
    peer: optional(nodeName)(peer, 'hello.peer'),
    clusterId: optional(shortText)(clusterId, 'hello.clusterId'),
    ...(paces === true && { paces }),
    release: optional(shortText)(release, 'hello.release'),
    about,
  };
}

/** Reads the acceptor's first frame. @throws CodedError as {@link decodeHello}, or the error of a rejection */
export function decodeAnswer(frame: Uint8Array): Hello {
  if (frameTypeOf(frame) === frameTypes.rejection) throw decodeRejection(frame);
  return decodeHello(frame);
}

/** @throws CodedError `ERR_FRAME_INVALID` */
export function decodeRejection(frame: Uint8Array): CodedError {
  const [code, message] = rejection(decodeControlFrame(frameTypes.rejection, frame), 'rejection');
  const known = rejectionCodes.find((candidate) => candidate === code);
  return new CodedError(known ?? 'ERR_INCOMPATIBLE', printable(message));
}

/** @throws CodedError `ERR_FOREIGN_DATA` unless the acceptor is the node and the cluster that the dialler wants */
export function checkDestination(dialler: Hello, acceptor: Pick<Hello, 'name' | 'clusterId'>): void {
  if (dialler.clusterId !== undefined && dialler.clusterId !== (acceptor.clusterId ?? dialler.clusterId)) {
    const line = `expected cluster ${dialler.clusterId}, but reached cluster ${acceptor.clusterId}`;
    throw new CodedError('ERR_FOREIGN_DATA', printable(line));
  }
  if (dialler.peer !== undefined && dialler.peer !== acceptor.name) {
    throw new CodedError(
      'ERR_FOREIGN_DATA',
      `expected node ${dialler.peer}, but reached node ${acceptor.name}`,
    );
  }
}

/** @throws CodedError `ERR_NOT_ALLOWED` unless the dialler has the role of a guest, and a name that shows its access */
export function checkGuest({ role, name }: Hello, access: Access): void {
  const isClient = access === 'client';
  if (role === 'guest' && name.startsWith(guestPrefix) && name.startsWith(clientPrefix) === isClient) return;
  if (isClient)
    throw new CodedError(
      'ERR_NOT_ALLOWED',
      `${name} has the client secret or a client's certificate, and may connect only as a client`,
    );
  const line = `${name} may not connect as ${role}; allowed: a guest whose name begins with ${guestPrefix}`;
  throw new CodedError('ERR_NOT_ALLOWED', printable(line));
}
