/** The app of the model: rooms that keep who has posted what, a query for a user's rooms, and runs that belong to their starter. */
import {
  DurableActors,
  defineDurableActor,
  defineWorkflow,
  serviceStateMachines,
  Workflows,
} from '@quorate/services';
import type { WorkloadClient } from '@quorate/simulation';
import { withArgs } from '@quorate/web/http';
import { z } from 'zod';
import runActor from '../../../../services/src/workflows/actor.ts';
import type { Stage } from './stage.ts';

/** What a call has caused. Each submission has a token of its own, and the server adds the user. */
export interface Effect {
  readonly token: number;
  readonly user: string;
}

/** Every view says for whom it was computed, and whose data it has. */
export interface View {
  readonly viewer: string;
  readonly owners: readonly string[];
  /** It grows with each change of its topic. */
  readonly version: number;
}

const room = defineDurableActor({
  state: { isShared: false, host: '', lines: [] as Effect[], posters: [] as string[] },
  indexes: { byPoster: ['posters'], byHost: ['host'] },
  methods: {
    post({ id, state }, line: Effect) {
      state.isShared = id === 'lobby';
      state.host = id;
      if (!state.posters.includes(line.user)) state.posters.push(line.user);
      return state.lines.push(line) - 1;
    },
  },
});

function viewOf(rooms: readonly { isShared: boolean; lines: readonly Effect[] }[], viewer: string): View {
  const shown = rooms.flatMap(({ lines, isShared }) =>
    lines.filter(({ user }) => !isShared || user === viewer),
  );
  const version = rooms.reduce((sum, { lines }) => sum + lines.length, 0);
  return { viewer, owners: [...new Set(shown.map(({ user }) => user))], version };
}

/** `isHosted` chooses another index, with an equal range. */
const mineInput = z.object({ after: z.string().optional(), isHosted: z.boolean().optional() });

export const stateMachines = { ...serviceStateMachines, room, run: runActor };

/** @param onRun hears of the input of a run whenever this process executes it */
export async function openApp(client: WorkloadClient, onRun: (input: Effect) => void) {
  const run = defineWorkflow({
    steps: {},
    run({ waitFor }, input: Effect) {
      onRun(input);
      return waitFor('end');
    },
  });
  return {
    actors: { room: await DurableActors.open(client, 'room', room) },
    workflows: { run: await Workflows.open(client, 'run', run) },
  };
}

export type App = Awaited<ReturnType<typeof openApp>>;
export type Api = ReturnType<typeof exposeApp>;

/** Only the handler keeps users apart: except in the lobby, a view shows whatever it is given. */
export function exposeApp(stage: Stage, client: WorkloadClient, app: App) {
  const afterWhile = <Value>(value: Value) => client.sleep(stage.delayMs()).then(() => value);
  // Rights that lie outside of the state can end at any moment, also between two attempts of a call.
  const allow = (isPermitted: boolean) => afterWhile(isPermitted && !stage.strikes(0.08));
  return stage.layer.expose(app, {
    path: '/api',
    streamMs: stage.pick([3_000, 15_000]),
    identify({ headers }: Request) {
      const id = stage.sessions.get(headers.get('cookie') ?? '');
      return afterWhile(id === undefined ? undefined : { id });
    },
    onError: (error) => stage.require(client.stopped.aborted, 'no request gets 500', String(error)),
    actors: {
      room: {
        allow: ({ caller, id }) => allow(id === 'lobby' || id === caller.id),
        methods: { post: withArgs(z.int(), (token, { caller }) => [{ token, user: caller.id }]) },
        view: ({ state }, { id }) => viewOf([state], id),
      },
    },
    queries: {
      mine: {
        of: 'room',
        allow: () => allow(true),
        query: withArgs(mineInput, ({ after, isHosted }, { caller }) => [
          isHosted ? 'byHost' : 'byPoster',
          { prefix: [caller.id], reverse: true, after },
        ]),
        view: ({ actors }, { id }) =>
          viewOf(
            actors.map(({ state }) => state),
            id,
          ),
      },
    },
    workflows: {
      run: {
        allow: ({ caller, run }) => allow(run === undefined || run.input.user === caller.id),
        start: withArgs(z.int(), (token, { caller }) => [{ token, user: caller.id }]),
        view: ({ input, startedAtMs }, { id }): View => ({
          viewer: id,
          owners: [input.user],
          version: startedAtMs,
        }),
      },
    },
  });
}
