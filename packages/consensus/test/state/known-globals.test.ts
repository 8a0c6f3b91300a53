/**
 * Node gains sources of time and chance, as it has with `Temporal` and `randomUUIDv7`. This fails for a name that nobody has
 * judged yet. Handle it in `ambient.ts`, or add it to a list here.
 */
import crypto from 'node:crypto';
import { once } from 'node:events';
import { Worker } from 'node:worker_threads';
import { expect, test } from 'vitest';

interface Judged {
  readonly name: string;
  readonly names: readonly string[];
  /** `ambient.ts` replaces or guards it, or its members. */
  readonly handled: string;
  /**
   * It can give each replica another value, and stays real on purpose: loggers use it, libraries draw from it in advance, or
   * it is asynchronous. The rehearsal finds what reaches the state.
   */
  readonly left: string;
  readonly harmless: string;
}

function membersOf(owner: object | null | undefined): string[] {
  if (owner === undefined || owner === null || owner === Object.prototype) return [];
  const own = Object.getOwnPropertyNames(owner).filter((name) => name !== 'constructor');
  return [...own, ...membersOf(Object.getPrototypeOf(owner))];
}

/** A new thread has none of the globals that the test runner adds. */
const lister = `import { parentPort } from 'node:worker_threads';
  parentPort.postMessage(Object.getOwnPropertyNames(globalThis));`;
const [globals] = await once(
  new Worker(new URL(`data:text/javascript,${encodeURIComponent(lister)}`), { execArgv: [] }),
  'message',
);

test.each<Judged>([
  {
    name: 'globalThis',
    names: globals,
    handled: 'Date Intl Math Temporal crypto',
    left: `
      AbortSignal Atomics BroadcastChannel CloseEvent Crypto CustomEvent ErrorEvent Event File
      FinalizationRegistry FormData MessageChannel MessageEvent MessagePort Navigator Performance
      PerformanceEntry PerformanceMark PerformanceMeasure PerformanceObserver
      PerformanceObserverEntryList PerformanceResourceTiming Request Response SharedArrayBuffer Storage
      SubtleCrypto URL WeakRef WebSocket Buffer fetch localStorage navigator performance process
      sessionStorage setImmediate setInterval setTimeout`,
    harmless: `
      AbortController AggregateError Array ArrayBuffer AsyncDisposableStack BigInt BigInt64Array
      BigUint64Array Blob Boolean ByteLengthQueuingStrategy CompressionStream CountQueuingStrategy
      CryptoKey DOMException DataView DecompressionStream DisposableStack Error EvalError EventTarget
      Float16Array Float32Array Float64Array Function Headers Infinity Int16Array Int32Array Int8Array
      Iterator JSON Map NaN Number Object Promise Proxy QuotaExceededError RangeError
      ReadableByteStreamController ReadableStream ReadableStreamBYOBReader ReadableStreamBYOBRequest
      ReadableStreamDefaultController ReadableStreamDefaultReader ReferenceError Reflect RegExp Set
      String SuppressedError Symbol SyntaxError TextDecoder TextDecoderStream TextEncoder
      TextEncoderStream TransformStream TransformStreamDefaultController TypeError URIError URLPattern
      URLSearchParams Uint16Array Uint32Array Uint8Array Uint8ClampedArray WeakMap WeakSet WebAssembly
      WritableStream WritableStreamDefaultController WritableStreamDefaultWriter atob btoa
      clearImmediate clearInterval clearTimeout console decodeURI decodeURIComponent encodeURI
      encodeURIComponent escape eval global globalThis isFinite isNaN parseFloat parseInt queueMicrotask
      structuredClone undefined unescape`,
  },
  {
    name: 'node:crypto',
    names: membersOf(crypto),
    handled: 'randomUUID randomUUIDv7 webcrypto',
    left: `
      DiffieHellman DiffieHellmanGroup ECDH Sign checkPrime checkPrimeSync createDiffieHellman
      createDiffieHellmanGroup createECDH createSign encapsulate generateKey generateKeyPair
      generateKeyPairSync generateKeySync generatePrime generatePrimeSync getDiffieHellman
      getRandomValues prng pseudoRandomBytes publicEncrypt randomBytes randomFill randomFillSync
      randomInt rng secureHeapUsed sign subtle fips getFips getCiphers getCurves getHashes getMacs`,
    harmless: `
      Certificate Cipher Cipheriv Decipher Decipheriv Hash Hmac KeyObject Verify X509Certificate argon2
      argon2Sync constants createCipher createCipheriv createDecipher createDecipheriv createHash
      createHmac createMac createPrivateKey createPublicKey createSecretKey createVerify decapsulate
      diffieHellman getCipherInfo hash hkdf hkdfSync parsePKCS12 pbkdf2 pbkdf2Sync privateDecrypt
      privateEncrypt publicDecrypt scrypt scryptSync setEngine setFips timingSafeEqual verify`,
  },
  {
    name: 'crypto',
    names: membersOf(globalThis.crypto),
    handled: 'randomUUID',
    left: 'getRandomValues subtle',
    harmless: '',
  },
  {
    name: 'performance',
    names: membersOf(performance),
    handled: '',
    left: `
      eventLoopUtilization getEntries getEntriesByName getEntriesByType mark markResourceTiming measure
      nodeTiming now timeOrigin timerify toJSON`,
    harmless: `
      addEventListener clearMarks clearMeasures clearResourceTimings dispatchEvent
      onresourcetimingbufferfull removeEventListener setResourceTimingBufferSize`,
  },
  {
    name: 'Temporal.Now',
    names: membersOf(Reflect.get(globalThis, 'Temporal')?.Now),
    handled: 'instant plainDateISO plainDateTimeISO plainTimeISO zonedDateTimeISO',
    left: 'timeZoneId',
    harmless: '',
  },
])('every member of $name has been judged', ({ names, handled, left, harmless }) => {
  const judged = new Set(`${handled} ${left} ${harmless}`.split(/\s+/));
  expect(names.filter((name) => !judged.has(name))).toEqual([]);
});
