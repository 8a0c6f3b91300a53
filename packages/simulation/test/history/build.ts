/** Makes a history of its events. */
import { type History, HistoryBuilder, type HistoryEvent } from '../../src/index.ts';

export function build(events: readonly HistoryEvent[]): History {
  const builder = new HistoryBuilder();
  for (const event of events) builder.add(event);
  return builder.history();
}
