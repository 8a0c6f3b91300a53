/** The time for which this process owns a shared directory: from taking the lock until the guests are let go. */
import type { CodedError, NodeId } from '@quorate/core';
import type { ByteStream } from '@quorate/core/internal';
import type { Emit } from '../../app/cluster-events.ts';
import type { Host } from '../../app/host.ts';
import type { Sharing } from '../local/local-nodes.ts';
import { GuestServer, type GuestServerParts } from './guest-server.ts';

/** The nodes of an owner. */
export interface OwnNodes extends Host {
  /** Resolves when a majority has recovered its data. If that fails, the nodes have ended and the claim is released. */
  open(): Promise<void>;
}

/** A locked directory. See `socket-folder.ts`. */
export interface Claim {
  readonly clusterId: string;
  /** Accepts guests until the claim is released. */
  listen(onStream: (stream: ByteStream) => void): Promise<void>;
  /** Where the node listens since its latest start. */
  socketOf(node: NodeId): string | undefined;
  /** From here on the nodes release the claim: when they stop, and when they fail to start. */
  startNodes(sharing: Omit<Sharing, 'newSocket'> & { readonly emit: Emit }): Promise<OwnNodes>;
  abandon(): Promise<void>;
}

export class Ownership {
  readonly server: GuestServer;
  /** Undefined until the threads run. */
  nodes: OwnNodes | undefined;
  readonly #claim: Claim;
  readonly #emit: Emit;
  #opening: Promise<unknown> | undefined;
  #stopError: CodedError | undefined;

  constructor(claim: Claim, parts: Omit<GuestServerParts, 'clusterId' | 'socketOf'>) {
    this.#claim = claim;
    this.server = new GuestServer({
      ...parts,
      clusterId: claim.clusterId,
      socketOf: (node) => claim.socketOf(node),
    });
    this.#emit = (name, ...event) => {
      parts.app.emit(name, ...event);
      this.server.emit(name, ...event);
    };
  }

  /** If this fails, the directory is released, and the guests that were waiting try to take over themselves. */
  open(): Promise<OwnNodes> {
    const opening = this.#open().catch((error: unknown) => {
      this.server.close();
      throw error;
    });
    this.#opening = opening.catch(() => undefined);
    return opening;
  }

  async stop(error: CodedError): Promise<void> {
    this.#stopError = error;
    this.server.stopServing();
    await (this.nodes?.stop(error) ?? this.#opening)?.finally(() => this.server.close());
  }

  async #open(): Promise<OwnNodes> {
    const { server } = this;
    const claim = this.#claim;
    await claim
      .listen((stream) => server.accept(stream))
      .catch(async (error: unknown) => {
        await claim.abandon().catch(() => undefined);
        throw error;
      });
    const nodes = await claim.startNodes({
      emit: this.#emit,
      changed: () => server.changed(),
      handOvers: () => server.handOvers(),
    });
    this.nodes = nodes;
    if (this.#stopError === undefined) await nodes.open();
    if (this.#stopError !== undefined) {
      await nodes.stop(this.#stopError);
      throw this.#stopError;
    }
    server.serve(nodes);
    return nodes;
  }
}
