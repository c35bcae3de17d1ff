import { once } from "node:events";
import { createConnection, type AddressInfo } from "node:net";
import { connect, createServer } from "node:tls";
import { expect, onTestFinished, test } from "vitest";
import { createSiteAuthority, issueSiteCertificate } from "../site-authority.ts";

test.each([
  ["files.lan", "files.lan", "trusted"],
  ["192.168.1.9", "192.168.1.9", "trusted"],
  ["files.lan", "example.org", "permitted subtree violation"],
  ["files.lan", "192.168.1.9", "permitted subtree violation"],
  ["192.168.1.9", "192.168.1.10", "permitted subtree violation"],
  ["192.168.1.9", "example.org", "permitted subtree violation"],
])("the authority of %s signs for %s: %s", async (own, host, expected) => {
  const authority = createSiteAuthority([own], Date.now());
  const { certificate, key } = issueSiteCertificate(authority, [host], Date.now());
  const server = createServer({ cert: certificate, key }, (socket) => socket.resume()).listen(0, "127.0.0.1");
  onTestFinished(() => void server.close());
  await once(server, "listening");
  const { port } = server.address() as AddressInfo;
  const socket = connect({ host, ca: authority, socket: createConnection(port, "127.0.0.1") });
  const verdict = await once(socket, "secureConnect").then(
    () => "trusted",
    ({ message }: Error) => message,
  );
  socket.end();
  expect(verdict).toBe(expected);
});
