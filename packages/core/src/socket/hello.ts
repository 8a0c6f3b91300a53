/**
 * The handshake of a connection: the dialler sends a hello, and the acceptor answers with its own or with a rejection.
 *
 * A hello is a map whose unknown keys are ignored, so that later versions can add to it. See
 * docs/decisions/0034-the-socket-link.md for the format.
 */
import { isName, nameLengthMax } from '../actor/address.ts';
import type { NodeId } from '../brand.ts';
import { CodedError, type ErrorCode } from '../coded-error.ts';
import { printable } from '../printable.ts';
import { decodeControlFrame, encodeControlFrame, frameTypeOf, frameTypes } from '../wire/frame.ts';
import { integer, optional, type Schema, schemaViolation, text, tuple } from '../wire/schema.ts';

/** The lowest and the highest wire version that this release speaks. */
const wireVersions = [1, 1] as const;

/** The longest frame before the handshake is complete, and the longest ping. */
export const helloBytesMax = 4_096;
/** How long the handshake may take. */
export const helloTimeoutMs = 5_000;

/** The name of every guest begins with this, so that no dialler can pose as a member or as the app's thread. */
export const guestPrefix = 'app~';

/** What one end says about itself, and what it expects of the other. */
export interface Hello {
  readonly role: string;
  readonly name: NodeId;
  /** The name that the other end must have. */
  readonly peer: NodeId;
  /** Undefined from a dialler that accepts any cluster. */
  readonly clusterId: string | undefined;
}

const rejectionCodes: readonly ErrorCode[] = [
  'ERR_INCOMPATIBLE',
  'ERR_FOREIGN_DATA',
  'ERR_NOT_ALLOWED',
  'ERR_OVERLOADED',
  'ERR_FRAME_INVALID',
];

const versionRange = tuple(integer(1), integer(1));
const shortText = text(nameLengthMax);
const rejection = tuple(shortText, text(helloBytesMax));
const nodeName: Schema<NodeId> = (value, path) => {
  if (isName(value)) return value as NodeId;
  throw schemaViolation(path, 'the name of a node', value);
};

export function encodeHello({ role, name, peer, clusterId }: Hello): Uint8Array {
  const body = { wire: wireVersions, role, name, peer, clusterId: clusterId ?? null };
  return encodeControlFrame(frameTypes.hello, body);
}

export function encodeRejection({ code, message }: CodedError): Uint8Array {
  return encodeControlFrame(frameTypes.rejection, [code, message]);
}

/** @throws CodedError `ERR_FRAME_INVALID`; `ERR_INCOMPATIBLE` without a common wire version */
export function decodeHello(frame: Uint8Array): Hello {
  const body = decodeControlFrame(frameTypes.hello, frame);
  if (typeof body !== 'object' || body === null) throw schemaViolation('hello', 'a map', body);
  const { wire, role, name, peer, clusterId } = body as Record<keyof Hello | 'wire', unknown>;
  // The versions come first, because the other fields may differ in a version that this release does not speak.
  const [lowest, highest] = versionRange(wire, 'hello.wire');
  if (Math.max(lowest, wireVersions[0]) > Math.min(highest, wireVersions[1])) {
    const ranges = `one speaks ${lowest} to ${highest}, the other ${wireVersions.join(' to ')}`;
    const line = `the two processes have no wire version in common (${ranges}); run the same release of Quorate in both`;
    throw new CodedError('ERR_INCOMPATIBLE', line);
  }
  return {
    role: shortText(role, 'hello.role'),
    name: nodeName(name, 'hello.name'),
    peer: nodeName(peer, 'hello.peer'),
    clusterId: optional(shortText)(clusterId, 'hello.clusterId'),
  };
}

/** Reads the acceptor's first frame. @throws CodedError as {@link decodeHello}, or the error of a rejection */
export function decodeAnswer(frame: Uint8Array): Hello {
  if (frameTypeOf(frame) !== frameTypes.rejection) return decodeHello(frame);
  const [code, message] = rejection(decodeControlFrame(frameTypes.rejection, frame), 'rejection');
  const known = rejectionCodes.find((candidate) => candidate === code);
  throw new CodedError(known ?? 'ERR_INCOMPATIBLE', printable(message));
}

/** @throws CodedError `ERR_FOREIGN_DATA` unless the acceptor is the node and the cluster that the dialler wants */
export function checkDestination(dialler: Hello, acceptor: Pick<Hello, 'name' | 'clusterId'>): void {
  if (dialler.clusterId !== undefined && dialler.clusterId !== acceptor.clusterId) {
    const line = `expected cluster ${dialler.clusterId}, but reached cluster ${acceptor.clusterId}`;
    throw new CodedError('ERR_FOREIGN_DATA', printable(line));
  }
  if (dialler.peer !== acceptor.name) {
    throw new CodedError(
      'ERR_FOREIGN_DATA',
      `expected node ${dialler.peer}, but reached node ${acceptor.name}`,
    );
  }
}

/** @throws CodedError `ERR_NOT_ALLOWED` unless the dialler has the role and the name of a guest */
export function checkGuest({ role, name }: Hello): void {
  if (role === 'guest' && name.startsWith(guestPrefix)) return;
  const line = `${name} may not connect as ${role}; allowed: a guest whose name begins with ${guestPrefix}`;
  throw new CodedError('ERR_NOT_ALLOWED', printable(line));
}
