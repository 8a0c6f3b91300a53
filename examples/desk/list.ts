/** A live list with "load more", for a page. */
import type { Client } from 'quorate/browser';
import type { api } from './api.ts';

type View = { tickets: { id: string; title: string }[]; hasMore: boolean };

export function showTickets(client: Client<typeof api>, render: (view: View | undefined) => void) {
  let limit = 0;
  let unsubscribe = () => {};
  function loadMore() {
    limit = Math.min(limit + 20, 500);
    unsubscribe();
    let isLoading = true;
    unsubscribe = client.mine.watch({ limit }).subscribe(({ view, status }) => {
      // The shorter list stays until the longer one has come.
      isLoading &&= status === 'connecting';
      if (!isLoading) render(view ?? undefined);
    });
  }
  loadMore();
  return { loadMore, close: () => unsubscribe() };
}
