import { once } from "node:events";
import { createServer, get, type IncomingMessage, type ServerResponse } from "node:http";
import { connect, createServer as createTcpServer, type AddressInfo, type Server, type Socket } from "node:net";
import { TLSSocket } from "node:tls";
import { expect, test } from "vitest";
import { isSendingResponse, tcpSocketOf } from "./socket-internals.ts";

async function listen(server: Server): Promise<{ host: string; port: number }> {
  await once(server.listen(0, "127.0.0.1"), "listening");
  return { host: "127.0.0.1", port: (server.address() as AddressInfo).port };
}

test("the TCP socket of a TLS socket is the one that the server accepted", async () => {
  await using server = createTcpServer();
  const client = connect(await listen(server));
  const [accepted] = (await once(server, "connection")) as [Socket];
  const encrypted = new TLSSocket(accepted, { isServer: true });
  const found = [tcpSocketOf(accepted), tcpSocketOf(encrypted)];
  for (const socket of [client, encrypted]) socket.destroy();
  expect(found.map((socket) => socket === accepted)).toEqual([true, true]);
});

test("a socket is sending a response from its headers until its end", async () => {
  await using server = createServer();
  get({ ...(await listen(server)), agent: false }, (answer) => answer.resume());
  const [{ socket }, response] = (await once(server, "request")) as [IncomingMessage, ServerResponse];
  const before = isSendingResponse(socket);
  response.write("first piece");
  const during = isSendingResponse(socket);
  await once(response.end(), "finish");
  expect([before, during, isSendingResponse(socket)]).toEqual([false, true, false]);
});
