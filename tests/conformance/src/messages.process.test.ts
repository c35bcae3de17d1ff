import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { createServer, type IncomingHttpHeaders } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import path from "node:path";
import { CommandLine, type LocalMachine, startLocalCluster, testUser, waitFor } from "@holdfast/tests-harness";
import { afterAll, beforeAll, expect, it } from "vitest";
import { startMailServer, type MailServer } from "../../../packages/gateway/src/testing/mail-server.ts";

const texts: { readonly headers: IncomingHttpHeaders; readonly body: string }[] = [];
const smsProvider = createServer((request, response) => {
  let body = "";
  request.setEncoding("utf8").on("data", (part: string) => (body += part));
  request.on("end", () => {
    texts.push({ headers: request.headers, body });
    response.end();
  });
});

let mail: MailServer;
let folder: string;
let cluster: LocalMachine;
beforeAll(async () => {
  folder = await mkdtemp(path.join(tmpdir(), "holdfast-messages-"));
  mail = await startMailServer();
  await new Promise<void>((resolve) => smsProvider.listen(0, "127.0.0.1", resolve));
  const headers = path.join(folder, "headers");
  await writeFile(headers, "Authorization: Bearer secret\n");
  const smsUrl = `http://127.0.0.1:${(smsProvider.address() as AddressInfo).port}/`;
  cluster = await startLocalCluster({
    flags: [
      "--small",
      ...["--smtp-host", "127.0.0.1", "--smtp-port", String(mail.port), "--mail-from", "Files <files@example.org>"],
      ...["--sms-url", smsUrl, "--sms-headers-file", headers, "--sms-body", '{"number":"{to}","message":"{text}"}'],
    ],
  });
});
afterAll(async () => {
  await cluster.destroy();
  await mail.stop();
  smsProvider.close();
  await rm(folder, { recursive: true });
});

it("codes are sent through the services that are configured for npm start", async () => {
  expect(cluster.output()).not.toContain("outbox");
  const admin = new CommandLine(path.join(folder, "admin"));
  const at = ["login", "--server", cluster.origin, "--password-stdin", "--email"];
  await admin.ok([...at, testUser.email], { input: testUser.password });
  expect((await admin.ok(["admin", "test-message", "ann@example.org"])).stdout.toString()).toContain("was accepted");
  expect(mail.mails).toMatchObject([{ from: "files@example.org", to: ["ann@example.org"] }]);
  mail.refusals.push(550);
  const refused = await admin.run(["admin", "test-message", "gone@example.org"]);
  expect([refused.code, refused.stderr]).toEqual([4, expect.stringContaining("550")]);

  const [email, input] = ["kim@example.org", "a long passphrase"];
  const account = ["--password", input, "--phone", "+4915112345678", "--channels", "sms"];
  await admin.ok(["user", "create", email, ...account]);
  const kim = new CommandLine(path.join(folder, "kim"));
  expect((await kim.run([...at, email], { input })).code).toBe(5);
  await waitFor("the SMS", () => texts.length > 0);
  expect(texts[0]?.headers.authorization).toBe("Bearer secret");
  const { number, message } = JSON.parse(texts[0]?.body ?? "") as { number: string; message: string };
  expect(number).toBe("+4915112345678");
  await kim.ok([...at, email, "--code", message.slice(0, 7)], { input });
});
