/** Waits until each node has finished a pull from each other node that it began after the call. */
import { type Clock, CodedError } from '@quorate/core';
import { pause } from '@quorate/core/internal';
import type { Call } from '../client/call.ts';
import { type Answer, answers } from './message.ts';
import type { NodeCalls } from './node-calls.ts';

const pollMs = 100;

export async function untilAllHavePulled(calls: NodeCalls, call: Call, clock: Clock): Promise<void> {
  const behind = new Set(calls.nodes);
  const silent = new Set(calls.nodes);
  call.lateError = () => {
    const nodes = [...(silent.size > 0 ? silent : behind)];
    const why = silent.size > 0 ? 'did not respond' : 'could not reach every other node';
    return new CodedError('ERR_ASK_TIMEOUT', `sync timed out: ${nodes.join(', ')} ${why}`, { nodes });
  };

  async function untilPulled(node: string): Promise<void> {
    let first: Answer<'progress'> | undefined;
    // A node that leaves meanwhile is not waited for.
    while (calls.nodes.includes(node)) {
      const progress = await calls.askOnce(call, node, ['progress', [...calls.nodes]], answers.progress);
      if (progress === undefined) silent.add(node);
      else {
        silent.delete(node);
        first ??= progress;
        const [writer, , finished] = progress;
        // A node that has restarted starts numbering its pulls again.
        if (finished > (writer === first[0] ? first[1] : 0)) break;
      }
      await pause(clock, pollMs, call.signal);
    }
    silent.delete(node);
    behind.delete(node);
  }

  await Promise.all(calls.nodes.map(untilPulled));
}
