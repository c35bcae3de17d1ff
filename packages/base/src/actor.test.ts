import { expect, it } from "vitest";
import {
  controllerActor,
  controllerNameOfActor,
  gatewayActor,
  linkActor,
  nodeActor,
  userActor,
  userIdOfActor,
} from "./actor.ts";

it("builds the texts that stored logs contain", () => {
  const actors = [userActor(7n), linkActor(9), nodeActor(3), gatewayActor("g"), controllerActor("repair")];
  expect(actors).toEqual(["user:7", "link:9", "node:3", "gateway:g", "controller:repair"]);
});

it("finds a user id only in a well-formed actor of a user", () => {
  expect(userIdOfActor("user:7")).toBe(7);
  for (const actor of ["link:7", "user:0", "user:", "user:7x", "user:1234567890123456", ""])
    expect(userIdOfActor(actor)).toBeUndefined();
});

it("finds a controller's name only in the actor of a controller", () => {
  expect(controllerNameOfActor("controller:repair")).toBe("repair");
  expect(controllerNameOfActor("gateway:repair")).toBeUndefined();
});
