/** What the app's thread and the node of an instance on a store say to each other, beside `format/node-message.ts`. */
import type { NodeArgument } from '@quorate/consensus/format/node-message';
import type { StoreOptions, StorePlace } from '@quorate/storage/stores/store-options';

/** What the app's thread gives to the node's actor, as a structured clone. */
export interface EngineArgument
  extends Pick<
    NodeArgument,
    'stateMachine' | 'stateMachines' | 'startedVersions' | 'applyMark' | 'services' | 'tuning'
  > {
  readonly storage: StoreOptions;
  readonly place: StorePlace;
  /** What the earlier threads of this instance have seen of the store: see `lasting-value.ts`. */
  readonly seen: {
    readonly record: SharedArrayBuffer;
    readonly commit: SharedArrayBuffer;
    /** Set exactly if actors are rows. */
    readonly rows?: SharedArrayBuffer | undefined;
  };
  /** Undefined at the first start. */
  readonly clusterId: string | undefined;
  readonly acceptReplayedState: boolean;
  /** Whether the instance leaves upgrades to the others. */
  readonly isTool: boolean;
  /** How long an orderly stop waits for a snapshot. */
  readonly finishWithinMs: number;
  /** How long the import of the state machine may take. */
  readonly loadWithinMs: number;
}

export type EngineMessage =
  /** Answered with the id of the data once group 0 has caught up, or with why it cannot. */
  { readonly type: 'await-open' } | { readonly type: 'list-instances' };

/** The actor in the app's thread that gets each {@link OutageNotice}. */
export const outageActorName = 'store-outage';

/** Why the node cannot commit at the moment, as the rest of a sentence that begins with its name; null if it can. */
export type OutageNotice = string | null;

/** How the notice begins while the node loads groups. */
export const loadingNotice = 'is loading ';

/** One running instance of an app on a store, as `Cluster.instances` lists it. */
export interface InstanceStatus {
  /** Differs at each start. */
  readonly id: string;
  /** The host name and the process id, such as `web-7d9f/41`. */
  readonly name: string;
  /** Whether this is the instance that was asked. */
  readonly isSelf: boolean;
  /** The versions that its `stateMachine` module holds, ascending; empty if it has none. */
  readonly versions: readonly number[];
  /** The same for each named group that it runs. */
  readonly groups: readonly { readonly name: string; readonly versions: readonly number[] }[];
}
