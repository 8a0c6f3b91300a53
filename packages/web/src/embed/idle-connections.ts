/**
 * Ends the idle connections of the HTTP servers that the app has closed. Node's `server.close()` waits without a deadline
 * for a connection that has sent nothing yet, as browsers open them in advance, and keeps one alive whose response ends
 * later. Next.js does not let an app reach its server to end them.
 */
import { Server } from 'node:http';
import { Socket } from 'node:net';
import { systemClock } from '@quorate/core';

const lookAtConnectionsMs = 100;

/** Continues until no closed server has a connection. It leaves requests in progress, and servers that listen, alone. */
export function endIdleConnections(): void {
  // The app may close its server right after the cluster.
  systemClock.after(0, function look() {
    const connections = connectionsOfClosedServers();
    if (connections.size > 0) systemClock.after(lookAtConnectionsMs, look);
    for (const [server, sockets] of connections) {
      for (const socket of sockets) if (socket.bytesRead === 0) socket.destroy();
      // Node counts a connection as idle while the end of its response still waits for a slow client.
      if (sockets.every((socket) => socket.writableLength === 0)) server.closeIdleConnections();
    }
  });
}

function connectionsOfClosedServers(): Map<Server, Socket[]> {
  const connections = new Map<Server, Socket[]>();
  // No documented call lists the connections that a server has accepted before it loaded the app.
  const handles: readonly unknown[] = Reflect.get(process, '_getActiveHandles')?.() ?? [];
  for (const socket of handles) {
    if (!(socket instanceof Socket && 'server' in socket)) continue;
    const { server } = socket;
    if (!(server instanceof Server) || server.listening) continue;
    const sockets = connections.get(server) ?? [];
    sockets.push(socket);
    connections.set(server, sockets);
  }
  return connections;
}
