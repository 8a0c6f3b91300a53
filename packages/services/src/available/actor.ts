/** The actor of `AvailableKv` on each node: a copy of all keys in memory, which answers without asking anybody. */
import { defineServiceActor, type ServiceActorDefinition, type ServiceContext } from '@quorate/consensus';
import { type ActorRef, assertNever, nodeOf } from '@quorate/core';
import { AntiEntropy, comparePeriodMs } from './anti-entropy.ts';
import { HashTree } from './hash-tree.ts';
import { type KeyState, partOf } from './key-state.ts';
import { anyRequest, type Request } from './message.ts';
import { pageOfKeys, pageOfStates } from './pages.ts';
import { Writer } from './writer.ts';

/** A read ends with the value that reaches this. Only values written side by side can be more. */
const readBytesMax = 8 * 2 ** 20;

export class AvailableNode {
  readonly #tree = new HashTree();
  readonly #writer: Writer;
  readonly #antiEntropy: AntiEntropy;

  constructor(context: ServiceContext<Request>) {
    this.#writer = new Writer(context);
    this.#antiEntropy = new AntiEntropy(context, this.#tree);
    context.timers.after(0, () => this.#antiEntropy.compare());
    context.timers.every(comparePeriodMs, () => this.#antiEntropy.compare());
  }

  receive(request: Request, from: ActorRef): unknown {
    const tree = this.#tree;
    switch (request[0]) {
      case 'get':
        return this.#read(request[1], (state) => partOf(state, [], readBytesMax).part);
      case 'seen':
        return this.#read(request[1], ([seen]) => seen);
      case 'reserve': {
        const [, key, id, replaced, bytes] = request;
        return this.#writer.reserve({ key, id: `${nodeOf(from)} ${id}`, replaced, bytes }, tree.stateOf(key));
      }
      case 'write': {
        const [, key, state] = request;
        tree.merge(key, state);
        this.#antiEntropy.spread(key, state);
        return true;
      }
      case 'copy':
        return tree.merge(request[1], request[2]);
      case 'progress':
        return [this.#writer.name(), ...this.#antiEntropy.progress(request[1])];
      case 'branches':
        return request[1] === tree.root() ? null : tree.branchHashes();
      case 'leaves':
        return request[1].map((branch) => tree.leafHashes(branch));
      case 'keys':
        return pageOfKeys(tree, request[1], request[2]);
      case 'states':
        return pageOfStates(tree, request[1]);
      default:
        return assertNever(request, 'request');
    }
  }

  stopped(): void {
    this.#antiEntropy.stop();
  }

  /** A node that has just started would otherwise answer that nothing exists. */
  #read(key: string, answer: (state: KeyState) => unknown): unknown {
    const fromHere = (): unknown => answer(this.#tree.stateOf(key));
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
