/** The page's client. It imports only the type of the API, so no code of the server reaches the browser. */

import { connect, type Store } from 'quorate/browser';
import { useSyncExternalStore } from 'react';
import type { api } from './api';

const visitor = crypto.randomUUID();

export const client = connect<typeof api>('/api', { headers: () => ({ 'x-visitor': visitor }) });

export function useStore<View>({ subscribe, getSnapshot }: Store<View>) {
  return useSyncExternalStore(subscribe, getSnapshot, getSnapshot);
}
