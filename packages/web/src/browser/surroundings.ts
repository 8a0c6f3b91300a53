/** Where the client runs. */

interface Surroundings extends Partial<EventTarget> {
  readonly document?: EventTarget & { hidden: boolean };
  readonly importScripts?: unknown;
  readonly process?: { readonly versions?: { readonly node?: string } };
  readonly BroadcastChannel?: new (name: string) => Channel;
}

export interface Channel {
  onmessage: (() => void) | null;
  postMessage(message: unknown): void;
  close(): void;
  unref?(): void;
}

export const page: Surroundings = Object(globalThis);

/** Web workers and React Native lack a `document` too. */
export const isOnServer = (): boolean => !page.document && !!page.process?.versions?.node;

/** Pages and their workers share the cookies of the browser. */
export const isInBrowser = (): boolean => !!(page.document ?? page.importScripts);

/** It reaches the clients of this API in all tabs and workers, which share their cookies. */
export const channelOf = (base: string): Channel | undefined =>
  page.BroadcastChannel && !isOnServer() ? new page.BroadcastChannel(`quorate ${base}`) : undefined;
