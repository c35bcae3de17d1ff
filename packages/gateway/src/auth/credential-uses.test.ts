import { expect, test } from "vitest";
import { startSimulatedGateway } from "../testing/simulated-gateway.ts";

test("a session shows where it was last used, and needs no command while its IP address stays the same", async () => {
  const { commands, gateway, scope, settle, signIn, world } = await startSimulatedGateway();
  const { caller, token } = await signIn();
  const home = caller.lastUse.address;
  const useFrom = async (ip: string): Promise<unknown> => {
    await settle(gateway.sessions.authorise({ token, ip, permission: "read" }, scope()));
    await world.runFor(100);
    const [own] = await settle(gateway.sessions.list(caller, scope()));
    return [own?.session.address, own?.session.lastAddress, commands.filter((name) => name === "recordUse").length];
  };
  expect(await useFrom(home)).toEqual([home, home, 0]);
  expect(await useFrom("192.0.2.1")).toEqual([home, "192.0.2.1", 1]);
  expect(await useFrom("192.0.2.2")).toEqual([home, "192.0.2.1", 1]);
  await world.runFor(61_000);
  expect(await useFrom("192.0.2.2")).toEqual([home, "192.0.2.2", 2]);
});
