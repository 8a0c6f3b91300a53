/** Keys that each stand for half a percent of a heap, so that filling the memory takes little CPU time. */
import type { Kv } from '@quorate/services';
import type { ProcessOptions } from '@quorate/simulation/internal';

const prefix = 'ballast/';
const sharePerKey = 0.005;
/** A node estimates the memory of a group from its stored bytes, so these keys have to make up most of those. */
const value = Buffer.alloc(4_000);

export class Ballast {
  #count = 0;

  readonly weigh: NonNullable<ProcessOptions['weigh']> = (states) => {
    if (this.#count === 0) return 0;
    let keys = 0;
    for (const { number, name } of states.get(0)?.catalog.entries() ?? []) {
      const state = states.get(number);
      if (state?.isMachineInForce === true && name.startsWith('quorate-services'))
        keys += (state.ask(['count', prefix, null, true]) as [number])[0];
    }
    return keys * sharePerKey;
  };

  /** Makes each replica of the shard grow by this share of a heap. */
  async add(kv: Kv, shard: number, share: number): Promise<void> {
    const keys: string[] = [];
    while (keys.length < Math.round(share / sharePerKey)) {
      const key = `${prefix}${++this.#count}`;
      if (kv.shardOf(key) === shard) keys.push(key);
    }
    await Promise.all(keys.map((key) => kv.put(key, value)));
  }

  async remove(kv: Kv): Promise<void> {
    await kv.deletePrefix(prefix);
  }
}
