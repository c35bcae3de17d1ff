import { create, type MessageInitShape } from "@bufbuild/protobuf";
import { HoldfastError, ignoringKinds, phrase, type Phrase } from "@holdfast/base";
import {
  GetAuthenticatorRequestSchema,
  AuthenticatorProofSchema,
  type AuthenticatorProof,
  type ContinueSignInSchema,
} from "@holdfast/proto/master/v1/sign_in";
import type { User } from "@holdfast/proto/master/v1/users";
import type { RequestScope } from "../fs/ports.ts";
import type { Attempt } from "./limits/attempts.ts";
import { seedPurpose, stepOfCode } from "./secrets/authenticator-code.ts";
import { typedCode } from "./secrets/one-time-code.ts";
import { plainRecoveryCode, tokenSha256 } from "./secrets/token.ts";
import type { SessionsDeps } from "./session-deps.ts";

/** Where a code comes from. "message" stands for both e-mail and SMS. */
export type CodeSource = "authenticator" | "recovery" | "message";

/** Converts the `way` of a request. Every value other than "authenticator" and "recovery" means a message. */
export function codeSourceOf(way: string): CodeSource {
  return way === "authenticator" || way === "recovery" ? way : "message";
}
/** The code that a user typed after the password, together with details of the sign-in attempt. */
export interface TypedProof {
  readonly code: string;
  readonly source: CodeSource;
  readonly user: Pick<User, "userId">;
  readonly ticketSha256: Uint8Array;
  readonly attempts: readonly Attempt[];
}

/** The time step that tells the masters that an authenticator code was wrong. */
const wrongCodeStep = 0;
type Proof = Pick<MessageInitShape<typeof ContinueSignInSchema>, "codeMac" | "authenticatorStep" | "recoverySha256">;

/**
 * Converts a typed code to the form that the masters compare. Errors: invalidArgument (the code is malformed, which
 * does not count as an attempt), tooBusy.
 */
export async function readProof(deps: SessionsDeps, typed: TypedProof, scope: RequestScope): Promise<Proof> {
  const { code, source, user, ticketSha256, attempts } = typed;
  if (source === "recovery") {
    const plain = plainRecoveryCode(code);
    if (plain === undefined)
      throw malformedCode(phrase("A recovery code has 24 letters and digits. Check the code and try again."));
    return { recoverySha256: tokenSha256(plain) };
  }
  const digits = typedCode(code);
  if (digits === undefined) throw malformedCode(phrase("The code must have six digits. Check the code and try again."));
  if (source === "message") return { codeMac: await codeMacOf(deps, { ticketSha256, code: digits }, scope) };
  // Rate-limit these attempts too. The limit of five tries per sign-in is not enough, because an attacker can start a
  // new sign-in at any time.
  await deps.attempts.admit(attempts, scope.signal);
  const seed = await findSeed(deps, user, scope);
  const step = seed && stepOfCode(seed, digits, deps.clock.wallMs());
  return { authenticatorStep: BigInt(step ?? wrongCodeStep) };
}

/**
 * Converts the code with which a signed-in user shows that they have their authenticator app or a recovery code.
 * Returns undefined for an empty code. Errors: those of `readProof`.
 */
export async function readAuthenticatorProof(
  deps: SessionsDeps,
  { code, user }: Pick<TypedProof, "code" | "user">,
  scope: RequestScope,
): Promise<AuthenticatorProof | undefined> {
  if (code === "") return undefined;
  const source = plainRecoveryCode(code) === undefined ? "authenticator" : "recovery";
  const attempts = [{ kind: "authenticator", value: `signed in as ${user.userId}` }] as const;
  const typed = { code, source, user, ticketSha256: new Uint8Array(0), attempts } as const;
  return create(AuthenticatorProofSchema, await readProof(deps, typed, scope));
}

/** Returns the MAC that the masters store in place of a code that is sent by e-mail or SMS. */
export function codeMacOf(
  { encryptor }: Pick<SessionsDeps, "encryptor">,
  { ticketSha256, code }: { readonly ticketSha256: Uint8Array; readonly code: string },
  scope: RequestScope,
): Promise<Uint8Array> {
  return encryptor.mac("code", [ticketSha256, code], scope.signal);
}

async function findSeed(
  { masters, encryptor }: SessionsDeps,
  { userId }: Pick<User, "userId">,
  scope: RequestScope,
): Promise<Uint8Array | undefined> {
  const request = create(GetAuthenticatorRequestSchema, { userId });
  const found = await masters.queries.getAuthenticator(request, scope).catch(ignoringKinds("notFound"));
  return found && encryptor.decryptStored(seedPurpose, found.encryptedSeed, scope.signal);
}

function malformedCode(message: Phrase): HoldfastError {
  return new HoldfastError("invalidArgument", message);
}
