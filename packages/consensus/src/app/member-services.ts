/**
 * Service actors that every member of a cluster with addresses runs as soon as its process has imported their library.
 * A client cannot start an actor on a member, so they have to be there before the service is opened.
 */
import type { CallOptions } from '../client/waiting-call.ts';
import type { ActorSource, ServiceActors } from '../groups/service-actor.ts';
import { announceRegistration } from './registrations.ts';

export interface MemberService {
  /** Calls `cluster.spawn`. In a client that starts nothing, but tells the process how to back up and move the data. */
  spawn(cluster: ActorSource, options: CallOptions): Promise<unknown>;
  /** Why `ready()` has to wait for the actor on one of the own members, such as `is still loading`. */
  reasonNotReady?(
    actors: Required<ServiceActors>,
    node: string,
    timeoutMs: number,
  ): Promise<string | undefined>;
}

const registered = new Map<string, MemberService>();

/** @param name of the actor */
export function registerMemberService(name: string, service: MemberService): void {
  registered.set(name, service);
  announceRegistration();
}

export function memberServices(): ReadonlyMap<string, MemberService> {
  return registered;
}
