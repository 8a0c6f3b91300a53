/** Finds an algorithm by its name, or by the URL of a module that an app brings. */
import { CodedError, type LoadOptions, loadModule, optionInvalid } from '@quorate/core';
import { multiPaxos } from './multi-paxos/multi-paxos.ts';
import type { Protocol } from './protocol.ts';
import { raft } from './raft/raft.ts';

const builtIn = { raft, 'multi-paxos': multiPaxos } as const;

/** The names of the built-in algorithms. */
export const algorithms = Object.keys(builtIn) as readonly (keyof typeof builtIn)[];

/** @throws CodedError ERR_OPTION_INVALID unless `algorithm` is a built-in name, a URL, or the text of a `file:` URL */
export function checkAlgorithm(algorithm: unknown): string {
  if (algorithm instanceof URL) return algorithm.href;
  if (typeof algorithm === 'string' && (Object.hasOwn(builtIn, algorithm) || isModuleUrl(algorithm)))
    return algorithm;
  throw optionInvalid('algorithm', algorithm, `${algorithms.join(', ')}, or the file: URL of a module`);
}

/** @throws CodedError ERR_MODULE_INVALID when the module exports no protocol, and what `loadModule` throws */
export async function loadProtocol(
  algorithm: string,
  options?: LoadOptions,
): Promise<Protocol<unknown, unknown>> {
  if (Object.hasOwn(builtIn, algorithm)) return builtIn[algorithm as keyof typeof builtIn];
  const loaded = await loadModule(algorithm, options);
  const candidate = loaded['default'] as Partial<Protocol<unknown, unknown>> | undefined;
  const missing = protocolFunctions.filter((name) => typeof candidate?.[name] !== 'function');
  if (missing.length === 0) return candidate as Protocol<unknown, unknown>;
  const why = `the default export is not a protocol: it has no function ${missing.join(', ')}`;
  throw new CodedError('ERR_MODULE_INVALID', `${algorithm}: ${why}`, { module: algorithm, missing });
}

/** Checked when the module is loaded: a missing function would otherwise fail only after the old epoch has ended. */
const protocolFunctions = [
  'start',
  'step',
  'status',
  'foundingHardState',
  'committedFrom',
  'encodeMessage',
  'decodeMessage',
  'inspect',
] as const satisfies readonly (keyof Protocol<unknown, unknown>)[];

function isModuleUrl(text: string): boolean {
  return text.startsWith('file:') && URL.canParse(text);
}
