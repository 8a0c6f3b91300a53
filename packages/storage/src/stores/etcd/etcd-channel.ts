/**
 * The gRPC channel to one member of etcd. This is the only module that uses the optional peer dependencies, and it
 * exports none of their types, so apps compile without them.
 */
import { X509Certificate } from 'node:crypto';
import { isIP } from 'node:net';
import { checkServerIdentity } from 'node:tls';
import type * as Grpc from '@grpc/grpc-js';
import { CodedError, messageOf, systemClock } from '@quorate/core';
import { atDeadline, fitsHost } from '@quorate/core/internal';
import type Protobuf from 'protobufjs';
import type { EtcdTls } from '../etcd-options.ts';
import { requireSupportedPeer } from '../peer-versions.ts';
import { readTlsFile } from '../store-credentials.ts';
import {
  type EtcdMethod,
  etcdMessages,
  etcdSchema,
  type RequestOf,
  type ResponseOf,
  type WatchCreateRequest,
  type WatchResponse,
} from './etcd-api.ts';

/** Its errors are plain, with the message of etcd or gRPC. */
export interface EtcdChannel {
  call<Method extends EtcdMethod>(
    method: Method,
    request: RequestOf<Method>,
    token: string | undefined,
    timeoutMs: number,
  ): Promise<ResponseOf<Method>>;
  /** @returns a function that cancels the watch. The callbacks may still be called afterwards. */
  watch(
    create: WatchCreateRequest,
    token: string | undefined,
    heard: (response: WatchResponse) => void,
    ended: (why: string) => void,
  ): () => void;
  /** Calls that were sent continue until they are answered or time out. Then all sockets are destroyed. */
  close(): void;
}

export interface EtcdChannels {
  /**
   * Reads the TLS files, and connects at the first call.
   * @param round selects the address that is tried first, if the endpoint's name has several
   * @throws Error if the files cannot be used
   */
  open(endpoint: string, tls: EtcdTls | undefined, round?: number): EtcdChannel;
  /** Fails the calls in flight on all channels, so that nothing keeps the thread alive. */
  cancelCalls(): void;
}

const channelOptions = {
  // A write must reach etcd at most once, and never through a proxy that the environment names.
  'grpc.enable_retries': 0,
  'grpc.enable_http_proxy': 0,
  'grpc.service_config_disable_resolution': 1,
  'grpc.enable_channelz': 0,
  // A new channel must not inherit the connection that has just failed.
  'grpc.use_local_subchannel_pool': 1,
  'grpc.max_receive_message_length': -1,
  // The default lets only 64 KiB arrive per round trip, so pages from a distant etcd would miss their deadline.
  'grpc-node.flow_control_window': 16 * 2 ** 20,
};

const scheme = 'quorate-etcd';
const signalOption = 'quorate.signal';
const roundOption = 'quorate.round';

/** @throws CodedError ERR_MODULE_INVALID if a peer dependency is missing or has an unsupported version */
export async function loadEtcdChannels(): Promise<EtcdChannels> {
  let grpc: typeof Grpc;
  let protobuf: typeof Protobuf;
  try {
    grpc = await import('@grpc/grpc-js');
    protobuf = (await import('protobufjs')).default;
  } catch (cause) {
    const line = `storage on etcd needs two more packages: npm install @grpc/grpc-js protobufjs (${messageOf(cause)})`;
    throw new CodedError('ERR_MODULE_INVALID', line, {}, { cause });
  }
  requireSupportedPeer('@grpc/grpc-js');
  requireSupportedPeer('protobufjs');
  const { root } = protobuf.parse(etcdSchema);
  const calls = new Set<Grpc.ClientUnaryCall>();
  registerAbortableResolver(grpc);
  return {
    open: (endpoint, tls, round = 0) => new GrpcChannel(grpc, root, calls, new URL(endpoint), tls, round),
    cancelCalls() {
      for (const call of calls) call.cancel();
    },
  };
}

/**
 * When a client is closed, gRPC leaves a socket open that is connecting, is in its TLS handshake, or gets no answer to its
 * goodbye. It passes each resolved address to `net.connect`, so this resolver adds a signal that destroys the socket.
 */
function registerAbortableResolver({ experimental }: typeof Grpc): void {
  if (
    typeof experimental?.registerResolver !== 'function' ||
    typeof experimental.createResolver !== 'function'
  ) {
    const line =
      'storage on etcd needs the resolver API that this @grpc/grpc-js lacks: npm install @grpc/grpc-js@1.14';
    throw new CodedError('ERR_MODULE_INVALID', line, { name: '@grpc/grpc-js' });
  }
  experimental.registerResolver(
    scheme,
    class implements Grpc.experimental.Resolver {
      readonly #dns: Grpc.experimental.Resolver;

      constructor(
        target: Grpc.experimental.GrpcUri,
        listener: Grpc.experimental.ResolverListener,
        options: Grpc.ChannelOptions,
      ) {
        const signal: unknown = options[signalOption];
        const withSignal = ({ addresses }: Grpc.experimental.Endpoint): Grpc.experimental.Endpoint => ({
          addresses: addresses.map((address) => ({ ...address, signal })),
        });
        this.#dns = experimental.createResolver(
          { ...target, scheme: 'dns' },
          (found, ...rest) =>
            listener(
              found.ok
                ? { ok: true, value: inTurn(found.value, options[roundOption]).map(withSignal) }
                : found,
              ...rest,
            ),
          options,
        );
      }

      static getDefaultAuthority(target: Grpc.experimental.GrpcUri): string {
        return target.path;
      }

      updateResolution(): void {
        this.#dns.updateResolution();
      }

      destroy(): void {
        this.#dns.destroy();
      }
    },
  );
}

/** gRPC stays with the first address that accepts a connection, even if that member has no leader. */
function inTurn<Address>(addresses: readonly Address[], round: number): readonly Address[] {
  if (round === 0) return addresses;
  // A name server that rotates its answers could otherwise undo the turn.
  const sorted = addresses.toSorted((one, other) => (JSON.stringify(one) < JSON.stringify(other) ? -1 : 1));
  const first = round % sorted.length;
  return [...sorted.slice(first), ...sorted.slice(0, first)];
}

function openClient(
  grpc: typeof Grpc,
  url: URL,
  signal: AbortSignal,
  round: number,
  tls: EtcdTls = {},
): Grpc.Client {
  const options = { ...channelOptions, [signalOption]: signal, [roundOption]: round };
  const isSecure = url.protocol === 'https:';
  const target = `${scheme}:${url.hostname}:${url.port || (isSecure ? 443 : 80)}`;
  if (!isSecure) return new grpc.Client(target, grpc.credentials.createInsecure(), options);
  const host = url.hostname.replace(/^\[|\]$/g, '');
  try {
    const [ca, key, cert] = (['ca', 'key', 'cert'] as const).map((file) => readTlsFile(tls, file));
    const credentials = grpc.credentials.createSsl(ca, key, cert, {
      checkServerIdentity: (_name, certificate) =>
        fitsHost(new X509Certificate(certificate.raw), host)
          ? undefined
          : checkServerIdentity(host, certificate),
    });
    // gRPC would send an IP address as the server name, which TLS forbids and Node warns about or rejects.
    const serverName = isIP(host) === 0 ? {} : { 'grpc.ssl_target_name_override': 'etcd.invalid' };
    return new grpc.Client(target, credentials, { ...options, ...serverName });
  } catch (cause) {
    throw new Error(`cannot use the TLS files: ${messageOf(cause)}`, { cause });
  }
}

class GrpcChannel implements EtcdChannel {
  readonly #grpc: typeof Grpc;
  readonly #root: Protobuf.Root;
  readonly #calls: Set<Grpc.ClientUnaryCall>;
  readonly #client: Grpc.Client;
  readonly #sockets = new AbortController();
  #callsInFlight = 0;
  #isClosed = false;

  constructor(
    grpc: typeof Grpc,
    root: Protobuf.Root,
    calls: Set<Grpc.ClientUnaryCall>,
    url: URL,
    tls: EtcdTls | undefined,
    round: number,
  ) {
    this.#grpc = grpc;
    this.#root = root;
    this.#calls = calls;
    this.#client = openClient(grpc, url, this.#sockets.signal, round, tls);
  }

  call<Method extends EtcdMethod>(
    method: Method,
    request: RequestOf<Method>,
    token: string | undefined,
    timeoutMs: number,
  ): Promise<ResponseOf<Method>> {
    return new Promise((resolve, reject) => {
      const call = this.#client.makeUnaryRequest(
        ...this.#describe(method),
        request,
        this.#metadata(token),
        (error, response) => {
          deadline.cancel();
          this.#calls.delete(call);
          if (--this.#callsInFlight === 0 && this.#isClosed) this.#sockets.abort();
          if (error === null && response !== undefined) resolve(response);
          else reject(new Error(error === null ? 'no answer' : reasonOf(error)));
        },
      );
      this.#calls.add(call);
      this.#callsInFlight += 1;
      // gRPC's own deadline follows the wall clock, and would blame etcd when this thread was busy.
      const deadline = atDeadline(systemClock, timeoutMs, () => {
        reject(new Error(`no answer within ${timeoutMs} ms`));
        call.cancel();
      });
    });
  }

  watch(
    create: WatchCreateRequest,
    token: string | undefined,
    heard: (response: WatchResponse) => void,
    ended: (why: string) => void,
  ): () => void {
    const stream = this.#client.makeBidiStreamRequest(
      ...this.#describe('Watch/Watch'),
      this.#metadata(token),
    );
    stream.on('data', heard);
    stream.on('error', (error: Grpc.ServiceError) => ended(reasonOf(error)));
    stream.on('end', () => ended('the watch has ended'));
    stream.write({ create });
    return () => stream.cancel();
  }

  close(): void {
    const state = this.#client.getChannel().getConnectivityState(false);
    this.#isClosed = true;
    this.#client.close();
    // A socket that is still connecting cannot wait: gRPC would abandon it later, without a listener for its errors.
    if (this.#callsInFlight === 0 || state !== this.#grpc.connectivityState.READY) this.#sockets.abort();
  }

  #describe<Method extends EtcdMethod>(
    method: Method,
  ): [string, (request: RequestOf<Method>) => Buffer, (bytes: Buffer) => ResponseOf<Method>] {
    const [request, response] = etcdMessages[method];
    return [
      `/etcdserverpb.${method}`,
      (value) => this.#root.lookupType(request).encode(value).finish() as Buffer,
      (bytes) => this.#root.lookupType(response).decode(bytes) as unknown as ResponseOf<Method>,
    ];
  }

  #metadata(token: string | undefined): Grpc.Metadata {
    const metadata = new this.#grpc.Metadata();
    // With this, a member that has lost its leader rejects requests immediately and ends its watches.
    metadata.set('hasleader', 'true');
    if (token !== undefined) metadata.set('token', token);
    return metadata;
  }
}

function reasonOf({ details, message }: Grpc.ServiceError): string {
  return (details || message).replace(/\s+/g, ' ').replace(/\.? Resolution note: ?$/, '');
}
