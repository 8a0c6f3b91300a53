/** Makes the errors of a custom protocol name its module, the function that failed, and the line. */
import { CodedError, encodableText, messageOf } from '@quorate/core';
import { errorToData, placeOfError as placeOf, placeUrlOf } from '@quorate/core/internal';
import type { Effect, Protocol } from '../../protocols/protocol.ts';

type AnyProtocol = Protocol<unknown, unknown>;

export interface CustomProtocol {
  /** As the epoch names it: a key of the option `protocols`, or a URL. */
  readonly algorithm: string;
  /** The URL of the module, if `algorithm` is a key. */
  readonly module: string | undefined;
}

/** It is not a `CodedError`, because a replica takes that for an invalid message and keeps running. */
export class ProtocolFailure extends Error {
  readonly code: string;
  readonly details: Readonly<Record<string, unknown>>;

  constructor(message: string, details: ProtocolFailure['details'], cause: unknown) {
    super(message, { cause });
    const thrown = errorToData(cause);
    this.code = thrown.code;
    this.details = { ...thrown.details, ...details };
    if (thrown.stack !== undefined) this.stack = `${message}\n${thrown.stack}`;
  }
}

/** The way out once an epoch runs the protocol. */
export const repairAdvice =
  'Repair the module at the same URL and restart the nodes. After that, reconfigure() can swap to another algorithm; the option algorithm cannot';

export function describeProtocol({ algorithm, module }: CustomProtocol): string {
  return module === undefined ? algorithm : `${algorithm} (${module})`;
}

/** Wraps a protocol so that it throws `ProtocolFailure`. @param advice ends each message */
export function namingFailures(protocol: AnyProtocol, custom: CustomProtocol, advice?: string): AnyProtocol {
  const module = custom.module ?? custom.algorithm;
  const failure = (method: string, what: string, place?: string, cause?: unknown): ProtocolFailure => {
    const line = `${method}() of ${describeProtocol(custom)} ${what}${place === undefined ? '' : ` (${place})`}`;
    const details = { method, module, ...(place !== undefined && { place }) };
    return new ProtocolFailure(advice === undefined ? line : `${line}. ${advice}`, details, cause);
  };
  const guard =
    <Arguments extends unknown[], Result>(method: keyof AnyProtocol, call: (...all: Arguments) => Result) =>
    (...all: Arguments): Result => {
      try {
        return call.apply(protocol, all);
      } catch (error) {
        // This is how a decoder rejects a message.
        if (method === 'decodeMessage' && error instanceof CodedError) throw error;
        const what = `threw: ${encodableText(messageOf(error), 1_000)}`;
        throw failure(method, what, placeIn(module, error), error);
      }
    };
  const step = guard('step', protocol.step);
  return {
    name: protocol.name,
    ...(protocol.properties && { properties: protocol.properties }),
    ...(protocol.leadsWhileBehind === true && { leadsWhileBehind: true }),
    start: guard('start', protocol.start),
    step(state, input, nowMs, effects) {
      step(state, input, nowMs, effects);
      for (const effect of effects) {
        const flaw = flawOf(effect);
        if (flaw !== undefined) throw failure('step', `answered the input ${input.type} with ${flaw}`);
      }
    },
    status: guard('status', protocol.status),
    foundingHardState: guard('foundingHardState', protocol.foundingHardState),
    committedFrom: guard('committedFrom', protocol.committedFrom),
    encodeMessage: guard('encodeMessage', protocol.encodeMessage),
    decodeMessage: guard('decodeMessage', protocol.decodeMessage),
    ...(protocol.deliveryOf && { deliveryOf: guard('deliveryOf', protocol.deliveryOf) }),
    inspect: guard('inspect', protocol.inspect),
  };
}

/** Prefers the protocol's own line to that of a library that it called, such as our Raft. */
function placeIn(module: string, error: unknown): string | undefined {
  const folder = module.startsWith('file:') ? new URL('.', module).href : module;
  const own = errorToData(error)
    .stack?.split('\n')
    .flatMap((line) => placeOf({ stack: line }) ?? [])
    .find((place) => {
      const url = placeUrlOf(place);
      return url.startsWith(folder) && !url.includes('node_modules/', folder.length);
    });
  return own ?? placeOf(error);
}

/** The fields without which the replica would throw in its own code, where no stack leads to the protocol. */
const neededFields: Readonly<Record<Effect<unknown>['type'], readonly string[]>> = {
  persist: ['entries', 'thenSend'],
  install: ['snapshot', 'thenSend'],
  committed: ['entries'],
  send: ['to'],
  'send-snapshot': ['to'],
  accepted: [],
  refused: [],
  'transfer-failed': [],
  'read-ready': [],
  'read-refused': [],
  role: [],
};

function flawOf(effect: Effect<unknown> | undefined): string | undefined {
  if (!effect || !Object.hasOwn(neededFields, effect.type))
    return `an effect of the unknown type ${encodableText(String(effect?.type), 100)}`;
  const missing = neededFields[effect.type].find((field) => Reflect.get(effect, field) === undefined);
  return missing && `an effect ${effect.type} that lacks ${missing}`;
}
