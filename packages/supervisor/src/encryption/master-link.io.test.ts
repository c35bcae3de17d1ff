import { once } from "node:events";
import { createSecureServer } from "node:http2";
import type { AddressInfo } from "node:net";
import { create } from "@bufbuild/protobuf";
import { RequestUnlockRequestSchema } from "@holdfast/proto/encryption/v1/encryption";
import { createAuthority, issueOwnCredentials, openAuthority } from "@holdfast/trust";
import { expect, test } from "vitest";
import { openMasterLink } from "./master-link.ts";

const clusterId = "c".repeat(32);
const [own, foreign] = [openAuthority(createAuthority(clusterId)), openAuthority(createAuthority(clusterId))];

test.each([
  ["a master", true, own, "master", Date.now()],
  ["a master whose certificate seems to have expired", true, own, "master", 0],
  ["a master of another authority with the same name", false, foreign, "master", Date.now()],
  ["an expired master of another authority", false, foreign, "master", 0],
  ["a node", false, own, "node", 0],
] as const)("a locked machine sends its token to %s: %s", async (_name, isSent, authority, role, issuedAtMs) => {
  const { certificate = "", privateKey } =
    issueOwnCredentials(authority, { clusterId, role, id: "1" }, issuedAtMs).own ?? {};
  let callCount = 0;
  await using server = createSecureServer({ cert: certificate, key: privateKey }).on(
    "request",
    (_request, { stream }) => {
      callCount++;
      stream.respond({ "content-type": "application/grpc", "grpc-status": "14" }, { endStream: true });
    },
  );
  await once(server.listen(0, "127.0.0.1"), "listening");
  await using link = openMasterLink(own.certificate);
  const request = create(RequestUnlockRequestSchema, { tokens: [new Uint8Array(32)] });
  const address = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  await link.askAll([address], (client) => client.requestUnlock(request));
  expect(callCount).toBe(Number(isSent));
});
