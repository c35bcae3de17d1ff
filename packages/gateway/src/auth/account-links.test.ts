import { expect, test } from "vitest";
import type { Message } from "../messages/messages.ts";
import { ada, startSimulatedGateway } from "../testing/simulated-gateway.ts";

const pageUrl = "https://drive.example.org";

async function gatewayWithMail() {
  const sent: Message[] = [];
  const email = { send: async (message: Message) => void sent.push(message), close: () => undefined };
  const simulated = await startSimulatedGateway({ pageUrl }, { messageTransports: { email } });
  const { gateway, scope, settle } = simulated;
  const ask = (address: string, ip?: string): Promise<string> =>
    settle(
      gateway.accountLinks.request({ email: address, ip }, scope()).then(
        () => "asked",
        (thrown: { kind: string }) => thrown.kind,
      ),
    );
  return { ...simulated, sent, ask };
}

test("a password reset link is sent by e-mail and cannot be derived from the response", async () => {
  const { ask, commands, gateway, scope, sent, settle, signIn, world } = await gatewayWithMail();
  expect(await ask(" Ada@example.org ")).toBe("asked");
  // The account is looked up only after the response has been sent.
  expect(commands.at(-1)).toBe("countAttempts");
  expect([await ask("nobody@example.org"), await ask("no address")]).toEqual(["asked", "invalidArgument"]);
  await world.runFor(100);
  expect(sent.map(({ to }) => to)).toEqual([ada.email]);
  const token = /^https:\/\/drive\.example\.org\/reset#(\S+)$/m.exec(sent[0]?.text ?? "")?.[1] ?? "";
  await settle(gateway.accountLinks.setPassword({ token, password: "a newer password" }, scope()));
  await expect(signIn()).rejects.toMatchObject({ kind: "unauthenticated" });
  expect((await signIn({ ...ada, password: "a newer password" })).caller.email).toBe(ada.email);
});

test("at most five links are sent per hour, and the refusal does not reveal whether the account exists", async () => {
  const { ask, sent, world } = await gatewayWithMail();
  for (const address of [ada.email, "nobody@example.org"]) {
    const answers = [];
    for (let count = 0; count < 6; count++) answers.push(await ask(address));
    expect(answers).toEqual([...Array.from({ length: 5 }, () => "asked"), "tooBusy"]);
  }
  await world.runFor(100);
  expect(sent).toHaveLength(5);
});
