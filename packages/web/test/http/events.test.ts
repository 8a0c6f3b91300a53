/** The shared encoding of views gives the same bytes as encoding each view alone. */
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { eventOf, type ViewEvent, viewEventOf } from '../../src/http/events.ts';
import { freeze } from '../../src/http/output.ts';

const textOf = ({ chunks }: ViewEvent) => Buffer.concat(chunks).toString();

test('whatever view came before', () => {
  const leaves = [
    undefined,
    null,
    0,
    -0,
    Number.NaN,
    '',
    'a"\n',
    1n,
    [],
    {},
    new Date(0),
    new Set([1]),
    Buffer.of(1),
  ];
  const { view } = fc.letrec((tie) => ({
    view: fc.oneof(
      { maxDepth: 3 },
      fc.constantFrom<unknown>(...leaves, freeze([1]), freeze({ a: 1 }), { toJSON: () => 1 }, () => 1),
      fc.array(tie('view'), { maxLength: 2 }),
      fc.dictionary(fc.constantFrom('a', '0', '"'), tie('view'), { maxKeys: 2 }),
    ),
  }));
  const property = fc.property(
    fc.array(fc.tuple(fc.constantFrom('a', 'b'), view), { minLength: 8 }),
    (views) => {
      const reading = {};
      for (const [topic, one] of views) {
        const whole = eventOf('view', { topic, view: [one] });
        const shared = viewEventOf(reading, topic, [one]);
        expect([textOf(shared), shared.digest]).toEqual([String(whole.bytes), whole.digest]);
      }
    },
  );
  fc.assert(property, { numRuns: 500 });
});

test('equal views share their bytes, even if each is a new object', () => {
  const reading = freeze({ lines: [{ text: 'a' }, { text: 'b' }] });
  const eventFor = (user: string) =>
    viewEventOf(reading, 'room/a', {
      user,
      texts: reading.lines.map(({ text }) => ({ text })),
      all: reading.lines,
    });
  expect(eventFor('ada').chunks).toBe(eventFor('ada').chunks);
  expect(textOf(eventFor('bob'))).toContain('"user":"bob"');
});

test('views with large fields have the same digest exactly if they have the same bytes', () => {
  const large = ['ü\0', 'b'].map((text) => [text.repeat(20_000)]);
  const field = fc.constantFrom<unknown>(undefined, '\0', ...large, ...freeze(structuredClone(large)));
  const record = fc.dictionary(fc.constantFrom('a', '\0'), field, { noNullPrototype: true });
  const view = fc.oneof(
    record,
    record.map((one) => freeze(structuredClone(one))),
  );
  const [reading, digests] = [{}, new Map<string, string>()];
  const property = fc.property(view, (one) => {
    const event = viewEventOf(reading, 'a', one);
    const text = String(eventOf('view', { topic: 'a', view: one }).bytes);
    expect([textOf(event), event.digest]).toEqual([text, digests.get(text) ?? event.digest]);
    digests.set(text, event.digest);
  });
  fc.assert(property, { numRuns: 300 });
  expect(new Set(digests.values()).size).toBe(digests.size);
});

test('views that differ for each caller share the bytes of a large field', () => {
  const reading = freeze({ lines: ['a'.repeat(20_000)] });
  const [one, other] = ['ada', 'alan'].map((me) => viewEventOf(reading, 'room/a', { me, ...reading }).chunks);
  expect(one?.filter((chunk) => other?.includes(chunk)).map(({ length }) => length)).toEqual([20_004]);
});

test('an object of the app that is frozen only at its top shows its changes', () => {
  const [reading, summary] = [{}, Object.freeze({ notices: [] as string[] })];
  viewEventOf(reading, 'room/a', summary);
  summary.notices.push('closed');
  expect(textOf(viewEventOf(reading, 'room/a', summary))).toContain('closed');
});
