import { HoldfastError, phrase, type ClientId } from "@holdfast/base";
import type { Counter } from "@holdfast/observability";
import { FairSemaphore } from "@holdfast/runtime";

/**
 * The port for password hashing. Production uses Argon2id, and tests use a fast hash. If several clients are waiting,
 * they take turns.
 */
export interface PasswordHasher {
  /** Returns a PHC string with a new salt. Errors: tooBusy. */
  hash(password: string, client: ClientId): Promise<string>;
  /**
   * Checks a password against a hash, taking the same time whether the password is right or wrong. Returns false if the
   * hash is unreadable. Errors: tooBusy.
   */
  verify(password: string, phc: string, client: ClientId): Promise<boolean>;
  /**
   * The hash that a password is checked against if the account does not exist. A sign-in then takes equally long for
   * every e-mail address.
   */
  readonly dummyHash: string;
}

export interface PasswordHasherLimits {
  readonly runningMax: number;
  readonly waitingMax: number;
}

/**
 * Limits the number of running and queued hash computations, because hashing is expensive and could be used to overload
 * a gateway. If the queue is full, the client with the most queued requests gets `tooBusy`, and the refusal is counted
 * in `refused`.
 */
export function boundedPasswordHasher(
  hasher: PasswordHasher,
  { runningMax, waitingMax }: PasswordHasherLimits,
  refused?: Counter,
): PasswordHasher {
  const turns = new FairSemaphore({ runningMax, waiting: { perClientMax: waitingMax, totalMax: waitingMax } }, () => {
    refused?.add();
    return tooManySignIns();
  });
  return {
    hash: (password, client) => turns.run(client, () => hasher.hash(password, client)),
    verify: (password, phc, client) => turns.run(client, () => hasher.verify(password, phc, client)),
    dummyHash: hasher.dummyHash,
  };
}

/** Returns the error for a password that was not checked because the gateway is overloaded. */
export function tooManySignIns(): HoldfastError {
  return new HoldfastError(
    "tooBusy",
    phrase("Too many people are signing in right now. Nothing was changed. Try again in a moment."),
  );
}
