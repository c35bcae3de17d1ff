import { expect, it } from "vitest";
import { createUser, DomainWorld } from "../../testing/domain-world.ts";
import { signInLifetimeMs, triesMax } from "../sign-in/next-step.ts";
import type { AttemptKey } from "./attempts.ts";

const guessCount = 1_000_000;
const dayMs = 24 * 3_600_000;
const guessesPerAddress = 10;
const signInsOfOwner = 100;
const noBytes = new Uint8Array(0);
const wrong = new Uint8Array(32);
const session = { channel: "browser", lifetimeMs: 1000, client: "" } as const;

type Counted = "account" | "message" | "authenticator";

/**
 * Simulates an attacker who guesses all day from 100,000 IP addresses, while the owner signs in from a known browser.
 */
class GuessedWorld extends DomainWorld {
  readonly userId = this.must(createUser()).userId;
  ownerWaits = 0;
  /** The time until which the attacker has to wait, for each kind of key. An attempt is classified by its first key. */
  readonly #closedUntilMs = new Map<string, number>();
  #guess = 0;

  /** Calls `guess` a million times, and returns how many of the guesses were checked. */
  countChecked(guess: () => boolean): number {
    const startMs = this.atMs;
    let checked = 0;
    for (; this.#guess < guessCount; this.#guess++) {
      this.atMs = Math.max(this.atMs, startMs + Math.floor((this.#guess * dayMs) / guessCount));
      if (guess()) checked++;
      if (this.#guess % (guessCount / signInsOfOwner) === 0) this.#signInAsOwner();
    }
    return checked;
  }

  /** Whether the attacker currently has to wait. */
  isClosed(kind: Counted): boolean {
    return this.atMs < (this.#closedUntilMs.get(kind) ?? 0);
  }

  /** Whether the masters allow the attacker an attempt now, through any gateway. */
  isAdmitted(kind: Counted): boolean {
    // Attempts during the waiting time are always refused, so only one in 1,000 is actually sent.
    if (this.isClosed(kind) && this.#guess % 1000 !== 0) return false;
    const address = key("address", 2 + Math.floor(this.#guess / guessesPerAddress));
    const waitMs = this.#countAttempt(kind === "account" ? [key(kind, 1), address] : [key(kind, 1)]);
    this.#closedUntilMs.set(kind, this.atMs + waitMs);
    return waitMs === 0;
  }

  #countAttempt(keys: readonly AttemptKey[]): number {
    return this.must({ kind: "countAttempts", keys }).waitMs ?? 0;
  }

  #signInAsOwner(): void {
    const keys = [key("device", 1), key("address", 1)];
    if (this.#countAttempt(keys) > 0) this.ownerWaits++;
    const started = { ...session, userId: this.userId, successfulAttempts: keys, address: "" };
    this.must({ kind: "startSession", tokenSha256: this.token(), ...started });
  }
}

function key(kind: string, value: number): AttemptKey {
  const valueSha256 = new Uint8Array(32);
  new DataView(valueSha256.buffer).setUint32(4, value);
  return { kind, valueSha256 };
}

it("checks fewer than 1,500 of a million password guesses in a day", () => {
  const world = new GuessedWorld();
  const checked = world.countChecked(() => world.isAdmitted("account"));
  expect({ checked, ownerWaits: world.ownerWaits }).toEqual({ checked: 1446, ownerWaits: 0 });
});

it.each([
  ["codes that are sent", "email", 620],
  ["codes of an authenticator app", "authenticator", 22],
])("checks few of a million guesses at %s by an attacker who knows the password", (_what, way, expected) => {
  const world = new GuessedWorld();
  const isSent = way === "email";
  let ticketSha256: Uint8Array = wrong;
  let triesLeft = 0;
  let begunAtMs = 0;
  const begin = (): boolean => {
    if (world.isClosed(isSent ? "message" : "authenticator") || !world.isAdmitted("account")) return false;
    ticketSha256 = world.token();
    world.must({ kind: "beginSignIn", ticketSha256, userId: world.userId, ...session });
    if (isSent && !world.isAdmitted("message")) return false;
    if (isSent) world.must({ kind: "issueCode", ticketSha256, way, codeMac: new Uint8Array(32).fill(7) });
    triesLeft = triesMax;
    begunAtMs = world.atMs;
    return true;
  };
  const checked = world.countChecked(() => {
    const isOver = triesLeft === 0 || world.atMs >= begunAtMs + signInLifetimeMs - 1000;
    if (isOver && !begin()) return false;
    if (!isSent && !world.isAdmitted("authenticator")) return false;
    const proof = isSent ? { codeMac: wrong } : { codeMac: noBytes, authenticatorStep: 0 };
    const none = { recoverySha256: noBytes, successfulAttempts: [], address: "" };
    const guess = { kind: "continueSignIn", ticketSha256, tokenSha256: world.token(), ...none, ...proof } as const;
    triesLeft = world.must(guess).triesLeft;
    return true;
  });
  expect({ checked, ownerWaits: world.ownerWaits }).toEqual({ checked: expected, ownerWaits: 0 });
});
