import { create } from "@bufbuild/protobuf";
import type { WatchResponse } from "@holdfast/proto/drive/v1/drive";
import { FleetCommandSchema } from "@holdfast/proto/fleet/v1/fleet";
import { describe, expect, test } from "vitest";
import { apiOf } from "../../testing/calls.ts";
import { startSimulatedGateway, type SimulatedGateway } from "../../testing/simulated-gateway.ts";
import type { Caller } from "../caller.ts";

const limits = { replayMessagesMax: 4, behindMessagesMax: 3, watchersMax: 2, silenceMsMax: 15_000 };

async function start(): Promise<
  SimulatedGateway & { caller: Caller; addFolder: (name: string) => Promise<bigint>; open: (from?: bigint) => Watching }
> {
  const simulated = await startSimulatedGateway({ changeFeed: limits });
  const { caller } = await simulated.signIn();
  return {
    ...simulated,
    caller,
    addFolder: (name) => addFolderOf(simulated, caller, name),
    open: (from = 0n) => new Watching(simulated, caller, from),
  };
}

async function addFolderOf({ gateway, scope, settle }: SimulatedGateway, caller: Caller, name: string) {
  return (await settle(gateway.files(caller, scope()).mkdir({ parent: { id: 0n }, name }))).revision;
}

/** Reads an open watch message by message. */
class Watching {
  readonly gone = new AbortController();
  readonly #messages: AsyncIterator<WatchResponse>;
  readonly #settle: SimulatedGateway["settle"];

  constructor({ gateway, scope, settle }: SimulatedGateway, caller: Caller, from: bigint) {
    this.#messages = gateway.files(caller, scope(this.gone.signal)).watch(from)[Symbol.asyncIterator]();
    this.#settle = settle;
  }

  async next(): Promise<{ index: bigint; isReset: boolean; names: unknown[] } | "end"> {
    const step = await this.#settle(this.#messages.next());
    if (step.done === true) return "end";
    const { index, isReset, changes } = step.value;
    return {
      index,
      isReset,
      names: changes.map(({ change }) => (change.case === "entry" ? change.value.entry?.name : change.case)),
    };
  }

  /** Returns the names in the next message that reports a change. */
  async nextNames(): Promise<unknown[]> {
    for (;;) {
      const message = await this.next();
      if (message === "end") return [];
      if (message.names.length > 0) return message.names;
    }
  }
}

describe("watching", () => {
  test("from an index that the log has not reached begins with a reset and then reports changes", async () => {
    const { open, addFolder } = await start();
    const index = await addFolder("before");
    const watching = open(index + 1000n);
    expect(await watching.next()).toEqual({ index, isReset: true, names: [] });
    await addFolder("after");
    expect(await watching.nextNames()).toEqual(["after"]);
  });

  test("starts with its index, sends a heartbeat every 5 s, and reports changes until it ends", async () => {
    const { open, addFolder, world, gateway, settle } = await start();
    const watching = open();
    const begin = await watching.next();
    const startedMs = world.nowMs();
    expect(await watching.next()).toEqual(begin);
    expect(world.nowMs() - startedMs).toBeLessThanOrEqual(5000);
    const index = await addFolder("one");
    expect(await watching.next()).toEqual({ index, isReset: false, names: ["one"] });
    watching.gone.abort();
    expect(await watching.next()).toBe("end");
    const other = open();
    await other.next();
    await settle(gateway.stop());
    expect(await other.next()).toBe("end");
  });

  test("files of other users, sessions and nodes are not reported", async () => {
    const simulated = await start();
    const { gateway, settle, scope, signIn, caller } = simulated;
    const bob = { email: "bob@example.org", password: "another password" };
    const account = { ...bob, isAdmin: false, phone: "", channels: [], isForced: false };
    await settle(apiOf(gateway, caller, scope()).createUser(account));
    const watching = simulated.open();
    await watching.next();
    const { caller: other } = await signIn(bob);
    await addFolderOf(simulated, other, "secret");
    const { caller: again } = await signIn();
    await settle(gateway.sessions.signOut(again, scope()));
    const command = { case: "labelNode", value: { nodeId: 1, zone: "attic", rack: "" } } as const;
    const label = create(FleetCommandSchema, { command });
    await settle(gateway.fleet.change(caller, label, scope()));
    await simulated.addFolder("mine");
    expect(await watching.next()).toMatchObject({ names: ["mine"] });
  });

  test("a reconnected watcher gets the missed changes, or a reset", async () => {
    const { open, addFolder } = await start();
    const indexes: bigint[] = [];
    for (const name of ["a", "b", "c", "d", "e", "f"]) indexes.push(await addFolder(name));
    const back = open((indexes[4] ?? 0n) - 1n);
    expect(await back.next()).toMatchObject({ isReset: false, names: [] });
    expect(await back.next()).toMatchObject({ names: ["e"] });
    expect(await back.next()).toMatchObject({ names: ["f"] });
    const late = open(indexes[0] ?? 0n);
    await late.next();
    expect(await late.next()).toEqual({ index: indexes[5], isReset: true, names: [] });
  });

  test("an app password that watches from an old index sees no names from before it was created or had access", async () => {
    const simulated = await startSimulatedGateway();
    const { gateway, settle, scope, world } = simulated;
    const { caller } = await simulated.signIn();
    const add = (parentId: bigint, name: string) =>
      settle(gateway.files(caller, scope()).mkdir({ parent: { id: parentId }, name }));
    const addAndDelete = async (parentId: bigint, name: string) =>
      settle(gateway.files(caller, scope()).remove({ id: (await add(parentId, name)).entryId }, { isPermanent: true }));
    const [reach, outside] = [await add(0n, "reach"), await add(0n, "outside")];
    const deep = await add(outside.entryId, "deep");
    await addAndDelete(reach.entryId, "before the password");
    await world.runFor(10);
    const request = { name: "Frame", isReadOnly: true, folderId: reach.entryId, lifetimeMs: 0n };
    const password = await settle(gateway.appPasswords.create(caller, request, scope()));
    await addAndDelete(deep.entryId, "before the move");
    await settle(gateway.files(caller, scope()).move({ id: outside.entryId }, { parent: { id: reach.entryId } }));
    await add(deep.entryId, "after the move");
    const app = await settle(gateway.sessions.authenticate(password, scope()));
    const watching = new Watching(simulated, app, deep.revision);
    expect([await watching.nextNames(), await watching.nextNames()]).toEqual([["outside"], ["after the move"]]);
  });

  test("a slow watcher gets a reset and does not delay others, and excess watchers are refused", async () => {
    const { open, addFolder } = await start();
    const [slow, quick] = [open(), open()];
    await slow.next();
    await quick.next();
    await expect(open().next()).rejects.toMatchObject({ kind: "tooBusy" });
    let last = 0n;
    for (const name of ["a", "b", "c", "d", "e"]) {
      last = await addFolder(name);
      expect(await quick.next()).toMatchObject({ names: [name] });
    }
    const missed = [await slow.next(), await slow.next()];
    expect(missed[0]).toMatchObject({ isReset: true });
    expect(missed[1]).toMatchObject({ index: last, names: ["e"] });
    quick.gone.abort();
    expect(await quick.next()).toBe("end");
    await open().next();
  });

  test("no change is missed if a subscription breaks or hangs", async () => {
    const { open, addFolder, masters, cluster, setMastersDown, world } = await start();
    const watching = open();
    await watching.next();
    setMastersDown(true);
    await world.runFor(20_000);
    setMastersDown(false);
    await addFolder("after an outage");
    const { watch } = masters;
    let isDeaf = true;
    masters.watch = async function* (from, signal) {
      if (!isDeaf) return yield* watch(from, signal);
      isDeaf = false;
      await new Promise<void>((resolve) => signal.addEventListener("abort", () => resolve(), { once: true }));
    };
    cluster.network.breakConnections("gateway-1", "master-1");
    await addFolder("while deaf");
    expect(await watching.nextNames()).toEqual(["after an outage"]);
    expect(await watching.nextNames()).toEqual(["while deaf"]);
  });
});
