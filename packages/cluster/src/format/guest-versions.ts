/** What the nodes of a shared directory know about the guests that could take over, so that no upgrade locks one out. */

/** The versions of state machines by key. The option `stateMachine` has the empty key. */
export type Versions = readonly (readonly [key: string, version: number])[];

/** The key under which `Versions` holds the newest level of the process. */
export const levelKey = '#level';

/** The key for the newest version of durable actors without `version`. */
export const actorsKey = '#actors';

export type GuestVersions = readonly (readonly [guest: string, versions: Versions])[];

/** From the app's thread. Messages may overtake each other, and the one with the highest `number` counts. */
export interface GuestsMessage {
  readonly type: 'guest-versions';
  readonly number: number;
  readonly guests: GuestVersions;
}
