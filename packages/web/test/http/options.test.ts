/** `expose` refuses a wrong list at once, without opening an embedded app. */

import { collection, defineDurableActor, defineWorkflow } from '@quorate/services';
import { expect, test } from 'vitest';
import { z } from 'zod';
import { embed } from '../../src/embed/index.ts';
import { expose, withArgs } from '../../src/http/index.ts';

const room = defineDurableActor({ state: {}, collections: { lines: collection() }, methods: { post() {} } });
const report = defineWorkflow({ steps: {}, run: async () => {} });
const quorate = embed({ actors: { room }, workflows: { report }, storage: 'memory' });
const allow = () => true;
const exposeUntyped = (options: object, app: unknown = quorate) =>
  Reflect.apply(expose, undefined, [app, { path: '/api', identify: () => null, ...options }]);
const ofRoom = (listing: object) => ({ actors: { room: { allow, ...listing } } });
const ofReport = (listing: object) => ({ workflows: { report: { allow, ...listing } } });
const ofList = (listing: object) => ({
  queries: { list: { of: 'room', allow, query: withArgs(true, () => []), view: allow, ...listing } },
});

test.each([
  [{ pth: '/' }, 'unknown option pth'],
  [{ path: 'api' }, 'option path'],
  [{ identify: undefined }, 'option identify'],
  [{ bodyBytesMax: 2 ** 20 }, 'option bodyBytesMax'],
  [{ streamMs: 999 }, 'option streamMs'],
  [{ watchesMax: Number.NaN }, 'option watchesMax'],
  [{ callerCallsMax: 0 }, 'option callerCallsMax'],
  [{ callerBytesMax: 1.5 }, 'option callerBytesMax'],
  [{ actors: { hall: { allow } } }, '"hall" is not allowed; allowed: those of the app: room'],
  [{ workflows: { room: { allow } } }, 'those of the app: report'],
  [{ ...ofRoom({}), workflows: { room: { allow } } }, 'the name "room" is not allowed'],
  [ofRoom({ allow: undefined }), 'option room.allow'],
  [ofRoom({ views: allow }), 'unknown option views'],
  [ofRoom({ methods: { psot: true } }), 'no method "psot"; allowed: post'],
  [ofRoom({ methods: { post: false } }), 'a Standard Schema'],
  [ofRoom({ read: { liens: {} } }), 'no collection "liens"'],
  [ofRoom({ read: { lines: { limit: -1 } } }), 'option limit'],
  [ofRoom({ rejections: [Error] }), 'classes from defineRejection'],
  [{ callerQueriesMax: 0 }, 'option callerQueriesMax'],
  [ofList({ of: 'hall' }), '"hall" is not allowed; allowed: those of the app: room'],
  [ofList({ of: undefined }), 'option list.of'],
  [ofList({ allow: undefined }), 'option list.allow'],
  [ofList({ view: undefined }), 'option list.view'],
  [ofList({ query: z.object({}) }), 'the result of withArgs'],
  [ofList({ methods: {} }), 'unknown option methods'],
  [{ ...ofRoom({}), queries: { room: ofList({}).queries.list } }, 'the name "room" is not allowed'],
  [ofReport({ cancel: false }), 'option report.cancel'],
  [ofReport({ notices: { cancel: true } }), 'not named start or cancel'],
  [ofReport({ notices: { view: true } }), 'allow gets this one for reads'],
  [ofReport({ notices: { say: true }, rounds: { say: true } }), 'the name "say"'],
  [ofReport({ rounds: { 'a/b': true } }), 'the name "a/b"'],
  [ofReport({ notices: { toJSON: z.string() } }), 'the name "toJSON"'],
])('%o', (options, text) => {
  const error = { code: 'ERR_OPTION_INVALID', message: expect.stringContaining(text) };
  expect(() => exposeUntyped(options)).toThrow(expect.objectContaining(error));
});

test('a wrapper around open is checked too', () => {
  const wrapper = { close: quorate.close, open: () => quorate.open() };
  expect(() => exposeUntyped(ofRoom({ methods: { psot: true } }), wrapper)).toThrow('no method "psot"');
});

test('a promise is no app', () => {
  expect(() => exposeUntyped({}, Promise.resolve({}))).toThrow('the result of embed');
});

test('a right list is accepted', () => {
  const options = {
    ...ofRoom({ methods: { post: true }, read: { lines: {} } }),
    ...ofReport({ start: true }),
    ...ofList({}),
  };
  expect(exposeUntyped(options)).toHaveProperty('fetch');
});
