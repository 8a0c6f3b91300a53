/** What a tab can watch, read and call. Anything else with a live view joins the model by a row here. */
import type { Client, RequestOptions, Store } from '@quorate/web/browser';
import type { Api, View } from './app.ts';
import { users } from './stage.ts';

export interface Topic {
  readonly name: string;
  /** Whether each user has versions of their own. */
  readonly isPersonal?: true;
  watch(client: Client<Api>, cursor: string): Store<View>;
  get(client: Client<Api>, cursor: string): Promise<View | null>;
  /** Resolves with the position of its effect, if the topic keeps an order. */
  call?(client: Client<Api>, token: number, options: RequestOptions): Promise<number | null>;
}

export const roomIds = ['lobby', ...users];
export const runIds = ['first', 'second'];

const inTime = { timeoutMs: 10_000 };

export const topics: readonly Topic[] = [
  ...roomIds.map(
    (id): Topic => ({
      name: `room/${id}`,
      watch: ({ room }) => room.watch(id),
      get: ({ room }) => room.get(id, inTime),
      call: ({ room }, token, options) => room.at(id, options).post(token),
    }),
  ),
  ...runIds.map(
    (id): Topic => ({
      name: `run/${id}`,
      watch: ({ run }) => run.watch(id),
      get: ({ run }) => run.get(id, inTime),
      call: ({ run }, token, options) => run.at(id, options).start(token),
    }),
  ),
  {
    name: 'mine',
    isPersonal: true,
    watch: ({ mine }) => mine.watch({}),
    get: ({ mine }) => mine.get({}, inTime),
  },
  {
    name: 'mine, in another index',
    isPersonal: true,
    watch: ({ mine }) => mine.watch({ isHosted: true }),
    get: ({ mine }) => mine.get({ isHosted: true }, inTime),
  },
  {
    name: 'mine, behind a cursor',
    isPersonal: true,
    watch: ({ mine }, after) => mine.watch({ after }),
    get: ({ mine }, after) => mine.get({ after }, inTime),
  },
];
