import { expect, test } from "vitest";
import { FleetInWorld } from "../testing/fleet-in-world.ts";
import { DataDirectories } from "./data-directories.ts";
import { openNodeIdentity } from "./node-identity.ts";

test("a node does not create a new identity while its only node.json is unreadable", async () => {
  const { world } = new FleetInWorld(5);
  const { disk, random } = world.machine("node-1").startProcess();
  // A folder in place of the file makes reading fail, as a bad sector would.
  await world.settle(disk.makeDirectory("/old/node.json"), 1000);
  await world.settle(disk.makeDirectory("/new"), 1000);
  const directories = new DataDirectories(disk, ["/old", "/new"]);
  const opening = openNodeIdentity({ directories, random, expectedClusterId: "" });
  await expect(world.settle(opening, 1000)).rejects.toThrow("node.json in /old cannot be read");
  expect(await world.settle(disk.list("/new"), 1000)).toEqual([]);
});
