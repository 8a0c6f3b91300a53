/** Prepares the tables for a new prefix. */
import { messageOf } from '@quorate/core';
import { Connection, type ConnectionParts } from '@quorate/storage/stores/postgres/connection';
import {
  failureOf,
  installationFailure,
  postgresError,
} from '@quorate/storage/stores/postgres/postgres-failure';
import { endpointOf } from '@quorate/storage/stores/postgres-options';
import { orphansState } from './sql/founding.ts';
import { rowStatementsFor } from './sql/statements.ts';

/**
 * Only a new prefix creates the tables. For any other, that would turn missing actors into empty ones.
 * @throws CodedError ERR_FOREIGN_DATA after a partial restore; the errors of `Store`
 */
export async function foundRows(parts: ConnectionParts, cluster: string): Promise<void> {
  const { url, schema, prefix } = parts.options;
  const [endpoint, { install, found }] = [endpointOf(url), rowStatementsFor(schema)];
  let connection: Connection | undefined;
  let isInstalled = false;
  try {
    connection = new Connection(parts);
    await connection.send(install);
    isInstalled = true;
    await connection.send(found, [cluster, prefix]);
  } catch (error) {
    if ((error as { readonly code?: unknown }).code === orphansState)
      throw postgresError(endpoint, 'ERR_FOREIGN_DATA', messageOf(error));
    throw isInstalled ? failureOf(endpoint, error) : installationFailure(endpoint, schema, error);
  } finally {
    connection?.close();
  }
}
