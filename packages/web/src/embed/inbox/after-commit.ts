/** Stores calls in the app's own transaction. */
import { randomBytes } from 'node:crypto';
import type { CallOptions } from '@quorate/consensus';
import { CodedError, messageOf, optionInvalid } from '@quorate/core';
import { isProbed } from '@quorate/services/actors/handlers';
import { checkName } from '@quorate/services/format/limits';
import { toStored } from '@quorate/services/format/value';
import type { AfterCommit } from './after-commit-api.ts';
import { argsBytesMax, notInTransaction } from './inbox-schema.ts';
import { noTransactions, type Receivers } from './receivers.ts';
import { runnerOf } from './transactions.ts';

export interface AfterCommitParts {
  readonly schema: string;
  readonly owner: string;
  readonly receivers: Receivers;
  onSent(): void;
  untilDelivered(token: string, options: CallOptions): Promise<void>;
}

/** Base64 is data under every setting of the session, and no library finds a placeholder in it. */
function literalOf(value: string | Uint8Array | null): string {
  return value === null ? 'NULL' : `'${Buffer.from(value).toString('base64')}'`;
}

export async function afterCommit(parts: AfterCommitParts, transaction: unknown): Promise<AfterCommit> {
  const { schema, owner, receivers } = parts;
  const run = runnerOf(transaction);
  // Each key is the token and a count, so the entries of this transaction are one range of keys.
  const token = randomBytes(12).toString('hex');
  let count = 0;
  const nextKey = (): string => token + (count++).toString(16).padStart(8, '0');
  const seesResults = (await run(`SELECT "${schema}".attach('${token}', '${owner}') AS value`)) === token;

  async function put(key: string, name: string, id: string, method: string | null, args: unknown[]) {
    checkName('id', id);
    if (id.includes('\0') || Buffer.from(id).toString() !== id)
      throw optionInvalid(
        'id',
        id,
        'a text without U+0000 or a lone surrogate, which PostgreSQL cannot store',
      );
    const values = [name, id, method, toStored(args, argsBytesMax) as Uint8Array].map(literalOf);
    const sql = `SELECT coalesce("${schema}".put('${key}', ${values.join(', ')}, ${!seesResults}), '') AS value`;
    const stored = await run(sql).catch((error: unknown) => {
      const isOutside = [error, Object(error).cause].some((one) => messageOf(one).includes(notInTransaction));
      throw isOutside ? outsideError() : error;
    });
    if (seesResults && stored !== key) throw outsideError();
    parts.onSent();
  }

  const at = (name: string, id: string): object =>
    new Proxy(
      {},
      {
        get: (plain, method) =>
          typeof method === 'string' && (receivers.hasMethod(name, method) || !isProbed(method))
            ? async (...args: unknown[]) =>
                put(nextKey(), name, id, method, receivers.argumentsFor(name, method, args))
            : Reflect.get(plain, method),
      },
    );
  const transact = (): never => {
    throw new CodedError('ERR_OPTION_INVALID', noTransactions, { option: 'method' });
  };
  const byName = (names: readonly string[], more?: object) =>
    Object.fromEntries(names.map((name) => [name, { at: (id: string) => at(name, id), ...more }]));
  return {
    actors: byName(receivers.actorNames, { transact }),
    workflows: byName(receivers.workflowNames),
    jobs: {
      async enqueue(task, input, options = {}) {
        const name = receivers.checkJob(task, options);
        const key = nextKey();
        const { id = key.replace(/(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-') } = options;
        await put(key, name, id, null, [input, options]);
        return id;
      },
    },
    delivered: (options = {}) => parts.untilDelivered(token, options),
  };
}

function outsideError(): CodedError {
  const line = `${notInTransaction}, and has had no effect. That transaction has ended, or there was none`;
  return new CodedError('ERR_OPTION_INVALID', line, { option: 'transaction' });
}
