/**
 * At the end of a response, express-session saves the session as the request has loaded it. After a stream or a wait,
 * that would undo whatever has happened to the session meanwhile, including its logout.
 */

type Done = (error?: unknown) => void;

/** What express-session adds to a request. It neither saves a session nor sends its cookie without a `sessionID`. */
export interface WithSession {
  sessionID?: unknown;
  readonly session?: { reload?(done: Done): void; save?(done: Done): void; touch(): void };
  readonly sessionStore?: { touch?(id: string, session: unknown, done: Done): void };
}

/** Saves a session whose cookie the head of a stream introduces. Nobody has that cookie yet, so this undoes nothing. */
export async function saveNewSession(request: WithSession, received: unknown, sent: unknown): Promise<void> {
  const { session, sessionID } = request;
  if (typeof sessionID !== 'string' || typeof session?.save !== 'function') return;
  const isIn = (cookies: unknown) => String(cookies).includes(encodeURIComponent(sessionID));
  if (isIn(sent) && !isIn(received)) await new Promise((done) => session.save?.(done));
}

/** Gives the request its session as it is now. If that has ended or cannot be read, the response leaves it alone. */
export async function reloadSession(request: WithSession): Promise<void> {
  const { session, sessionID } = request;
  if (typeof sessionID !== 'string' || typeof session?.reload !== 'function') return;
  const error = await new Promise((done) => session.reload?.(done));
  if (error) request.sessionID = undefined;
  else request.session?.touch();
}

/** Prolongs the session, so that a page which only watches stays logged in. */
export async function renewSession(request: WithSession): Promise<void> {
  await reloadSession(request);
  const { session, sessionID, sessionStore } = request;
  // A store without `touch` prolongs a session only by saving it, which is left to the middleware.
  if (typeof sessionID !== 'string' || !session || sessionStore?.touch === undefined) return;
  // Saving even the reloaded session would undo a logout that has come since the read.
  request.sessionID = undefined;
  await new Promise((done) => sessionStore.touch?.(sessionID, session, done));
}
