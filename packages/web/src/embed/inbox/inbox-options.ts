/** Where the inbox is. */
import { CodedError, optionInvalid } from '@quorate/core';
import { isRecord, optionUnknown } from '@quorate/core/internal';
import {
  type CheckedPostgresOptions,
  checkPostgresOptions,
  checkSchema,
  endpointOf,
} from '@quorate/storage/stores/postgres-options';

export const defaultInboxSchema = 'quorate_inbox';

/**
 * @param inbox the option of `embed`, or the field of a configuration file
 * @param storage undefined unless the storage is PostgreSQL
 * @throws CodedError ERR_OPTION_INVALID
 */
export function inboxPlaceOf(
  inbox: unknown,
  storage: CheckedPostgresOptions | undefined,
): CheckedPostgresOptions {
  const given = inbox === true ? {} : inbox;
  // The value may be a URL with a password, so the errors do not show it.
  if (!isRecord(given) || given instanceof URL)
    throw invalid('inbox', 'true, or an object with url or schema');
  const unknown = Object.keys(given).find((name) => name !== 'url' && name !== 'schema');
  if (unknown !== undefined) throw optionUnknown(`inbox.${unknown}`, 'url, schema');
  const { url, schema: named = defaultInboxSchema } = given;
  const schema = checkSchema('inbox.schema', named);
  if (schema === storage?.schema)
    throw optionInvalid('inbox.schema', schema, 'another schema than storage.postgres.schema');
  if (!('url' in given)) {
    if (storage !== undefined) return { ...storage, schema };
    throw invalid(
      'inbox',
      "{ url } with the URL of the app's database, because the storage is not PostgreSQL",
    );
  }
  if (typeof url === 'string' && endpointOf(url) !== '') return checkPostgresOptions({ url, schema });
  throw invalid('inbox.url', 'a string such as postgres://USER@HOST/DATABASE');
}

function invalid(option: string, allowed: string): CodedError {
  return new CodedError('ERR_OPTION_INVALID', `option ${option} is invalid; allowed: ${allowed}`, {
    option,
    allowed,
  });
}
