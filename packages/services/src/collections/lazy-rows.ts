/** Builds the rows of a snapshot's table without reading any before the snapshot does. */

/** The arguments are evaluated at the call, so all parts are of the same moment. */
export function* chained<Row>(...parts: readonly Iterable<Row>[]): Generator<Row> {
  for (const part of parts) yield* part;
}

export function* mapped<Item, Row>(items: Iterable<Item>, rowOf: (item: Item) => Row): Generator<Row> {
  for (const item of items) yield rowOf(item);
}
