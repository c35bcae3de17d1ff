import { create, type MessageInitShape } from "@bufbuild/protobuf";
import { HoldfastError, ignoringKinds } from "@holdfast/base";
import { GetAuthenticatorRequestSchema, type ContinueSignInSchema } from "@holdfast/proto/master/v1/sign_in";
import type { User } from "@holdfast/proto/master/v1/users";
import type { RequestScope } from "../fs/ports.ts";
import type { Attempt } from "./attempts.ts";
import { stepOfCode } from "./authenticator-code.ts";
import { seedPurpose } from "./authenticators.ts";
import { typedCode } from "./one-time-code.ts";
import type { SessionsDeps } from "./session-deps.ts";
import { plainRecoveryCode, tokenSha256 } from "./token.ts";

/** What somebody typed after the password. */
export interface TypedProof {
  readonly code: string;
  /** See `Factor.kind`. */
  readonly way: string;
  readonly user: User;
  readonly ticketSha256: Uint8Array;
  readonly attempts: readonly Attempt[];
}

type Proof = Pick<MessageInitShape<typeof ContinueSignInSchema>, "codeMac" | "authenticatorStep" | "recoverySha256">;

/**
 * Converts what was typed to what the masters compare. Errors: invalidArgument (it can't be such a code; that is not
 * counted), tooBusy.
 */
export async function readProof(deps: SessionsDeps, typed: TypedProof, scope: RequestScope): Promise<Proof> {
  const { code, way, user, ticketSha256, attempts } = typed;
  if (way === "recovery") {
    const plain = plainRecoveryCode(code);
    if (plain === undefined) throw noCode("A recovery code has 24 letters and digits.");
    return { recoverySha256: tokenSha256(plain) };
  }
  const digits = typedCode(code);
  if (digits === undefined) throw noCode("A code has six digits.");
  if (way !== "authenticator") return { codeMac: await codeMacOf(deps, { ticketSha256, code: digits }, scope) };
  // A sign-in can be begun again and again, so its five tries alone limit nothing.
  await deps.attempts.admit(attempts, scope.signal);
  const seed = await findSeed(deps, user, scope);
  const step = seed === undefined ? 0 : stepOfCode(seed, digits, deps.clock.wallMs());
  return { authenticatorStep: BigInt(step) };
}

/** What is stored of a code that is sent. */
export function codeMacOf(
  { encryptor }: Pick<SessionsDeps, "encryptor">,
  { ticketSha256, code }: { readonly ticketSha256: Uint8Array; readonly code: string },
  scope: RequestScope,
): Promise<Uint8Array> {
  return encryptor.mac("code", [ticketSha256, code], scope.signal);
}

async function findSeed(
  { masters, encryptor }: SessionsDeps,
  { userId }: User,
  scope: RequestScope,
): Promise<Uint8Array | undefined> {
  const request = create(GetAuthenticatorRequestSchema, { userId });
  const found = await masters.queries.getAuthenticator(request, scope).catch(ignoringKinds("notFound"));
  return found && encryptor.decryptStored(seedPurpose, found.sealedSeed, scope.signal);
}

function noCode(sentence: string): HoldfastError {
  return new HoldfastError("invalidArgument", `${sentence} This was not counted.`);
}
