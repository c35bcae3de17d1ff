import { Socket } from "node:net";
import { createNodeTimers } from "@holdfast/runtime/node";
import { afterEach, expect, test, vi } from "vitest";
import { limitHandshake } from "./limit-handshake.ts";

afterEach(() => void vi.useRealTimers());

/** Plays a script of socket events and pauses in ms, and returns whether the socket was destroyed. */
function isDestroyedAfter(...script: readonly (string | number)[]): boolean {
  vi.useFakeTimers();
  const socket = new Socket().on("error", () => undefined);
  limitHandshake(socket, createNodeTimers());
  for (const step of script) {
    if (typeof step === "number") vi.advanceTimersByTime(step);
    else socket.emit(step);
  }
  return socket.destroyed;
}

test("an address that drops all packets is given up after a second and a half", () => {
  expect(isDestroyedAfter("connectionAttempt", 1501)).toBe(true);
});

test("a slow DNS lookup, a lost packet and a slow TLS handshake do not fail the connection", () => {
  expect(isDestroyedAfter(3000, "connectionAttempt", 1200, "connect", 3000)).toBe(false);
});

test("an answer that arrived while the process was busy still counts", () => {
  expect(isDestroyedAfter("connectionAttempt", 1500, "connect", 3000)).toBe(false);
});
