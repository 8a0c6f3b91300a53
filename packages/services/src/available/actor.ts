/** The actor of `AvailableKv` on each node: a copy of all keys in memory, which answers without asking anybody. */
import { defineServiceActor, type ServiceActorDefinition, type ServiceContext } from '@quorate/consensus';
import { type ActorRef, assertNever, nodeOf } from '@quorate/core';
import { AntiEntropy, comparePeriodMs } from './anti-entropy.ts';
import { type KeyState, partOf } from './key-state.ts';
import { anyRequest, type Request } from './message.ts';
import { pageOfKeys, pageOfStates } from './pages.ts';
import { Store } from './store.ts';
import { Writer } from './writer.ts';

/** A read ends with the value that reaches this. Only values written side by side can be more. */
const readBytesMax = 8 * 2 ** 20;

/** So many tombstones are dropped in one turn, so that the node's thread stays responsive. */
const dropsMax = 4_096;

export class AvailableNode {
  readonly #context: ServiceContext<Request>;
  readonly #store = new Store();
  readonly #writer: Writer;
  readonly #antiEntropy: AntiEntropy;

  constructor(context: ServiceContext<Request>) {
    this.#context = context;
    this.#writer = new Writer(context);
    this.#antiEntropy = new AntiEntropy(context, this.#store);
    context.timers.after(0, () => this.#antiEntropy.compare());
    context.timers.every(comparePeriodMs, () => {
      this.#dropTombstones();
      this.#antiEntropy.compare();
    });
  }

  receive(request: Request, from: ActorRef): unknown {
    const store = this.#store;
    switch (request[0]) {
      case 'get':
        return this.#read(request[1], (state) => partOf(state, [], readBytesMax).part);
      case 'seen':
        return this.#read(request[1], ([seen]) => seen);
      case 'reserve': {
        const [, key, id, replaced, bytes] = request;
        return this.#writer.reserve(
          { key, id: `${nodeOf(from)} ${id}`, replaced, bytes },
          store.stateOf('keys', key),
        );
      }
      case 'write': {
        const [, key, state] = request;
        store.merge('keys', key, state);
        this.#antiEntropy.spread(key, state);
        return true;
      }
      case 'copy':
        return store.merge('keys', request[1], request[2]);
      case 'progress':
        return [this.#writer.name(), ...this.#antiEntropy.progress(request[1])];
      case 'branches':
        return request[2] === store.tree(request[1]).root() ? null : store.tree(request[1]).branchHashes();
      case 'leaves':
        return request[2].map((branch) => store.tree(request[1]).leafHashes(branch));
      case 'keys':
        return pageOfKeys(store, request[1], request[2], request[3]);
      case 'states':
        return pageOfStates(store, request[1], request[2]);
      default:
        return assertNever(request, 'request');
    }
  }

  stopped(): void {
    this.#antiEntropy.stop();
  }

  #dropTombstones(): void {
    const { comparedChanges } = this.#antiEntropy;
    const isDone = this.#store.dropTombstones(comparedChanges, dropsMax, (key) => this.#writer.release(key));
    if (!isDone) this.#context.timers.after(0, () => this.#dropTombstones());
  }

  /** A node that has just started would otherwise answer that nothing exists. */
  #read(key: string, answer: (state: KeyState) => unknown): unknown {
    const fromHere = (): unknown => answer(this.#store.stateOf('keys', key));
    const { unpulled } = this.#antiEntropy;
    return unpulled.length === 0 ? fromHere() : this.#antiEntropy.fetch(key, unpulled).then(fromHere);
  }
}

/** The name under which `AvailableKv` spawns its actor. */
export const availableActorName = 'quorate-available';

/** For the option `actors` of a simulated cluster, under {@link availableActorName}. */
export const availableActor: ServiceActorDefinition<Request> = defineServiceActor<Request, unknown>(
  (context) => new AvailableNode(context),
  { accepts: anyRequest },
);

export default availableActor;
