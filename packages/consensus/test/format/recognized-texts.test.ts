/** The literals are what 0.2.0 sends and compares. If this test fails, restore the text in the source. */
import { expect, test } from 'vitest';
import * as texts from '../../src/format/recognized-texts.ts';

const overloaded = (message: string) => ({ code: 'ERR_OVERLOADED', message }) as const;

test.each<[literal: string, sent: string, isRecognized: (message: string) => boolean]>([
  [
    'not enough memory to add data: why',
    texts.shortageMessage('why', false),
    (message) => texts.lackingResource(overloaded(message)) === 'memory',
  ],
  [
    'not enough space in etcd to add data: why',
    texts.shortageMessage('why', false, 'quota'),
    (message) => texts.lackingResource(overloaded(message)) === 'quota',
  ],
  [
    'not enough disk space to add data: why',
    texts.shortageMessage('why', false, 'disk'),
    (message) => texts.lackingResource({ code: 'ERR_DISK_FULL', message }) === 'disk',
  ],
  [
    'not enough memory to add data: why. Commands that add no data were sent along with it, and can be sent again',
    texts.shortageMessage('why', true),
    (message) => texts.isShortageOfMixedBatch(overloaded(message)),
  ],
  [
    'the data of this group was lost with its members, and `quorate recover` could not bring it back. To start the group empty, remove it with removeGroup',
    texts.lostGroupMessage,
    texts.saysGroupLost,
  ],
  ['the result is no MessagePack value: ', texts.unencodableMessage, texts.saysUnencodable],
  [
    'the command needs the date, but no majority of the clocks agrees and some have not answered. Synchronize the clocks, and start the nodes that are down',
    texts.unknownDateMessage,
    texts.saysDateUnknown,
  ],
  ['acceptReplayedState', texts.acceptOption, texts.offersAcceptOption],
  [
    'belongs to cluster 1f, which was replaced by `quorate recover`',
    texts.replacedText('1f'),
    (message) => texts.saysReplaced(message, '1f'),
  ],
  ['waiting to found or join', texts.foundingText, texts.saysFounding],
  ['is not a key of the option protocols', texts.unknownProtocolText, texts.saysProtocolUnknown],
  [
    'statement 2 of the batch: why',
    texts.failedStatementMessage(1, 'why'),
    (message) => texts.failedStatementIn(message)?.index === 1,
  ],
])('sends and recognizes "%s"', (literal, sent, isRecognized) => {
  expect(sent).toBe(literal);
  expect(isRecognized(literal)).toBe(true);
  expect(isRecognized('another error')).toBe(false);
});
