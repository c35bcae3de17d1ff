import { create } from "@bufbuild/protobuf";
import {
  anonymousClient,
  codeLifetimeMs,
  emailKey,
  HoldfastError,
  ignoringKinds,
  normaliseEmail,
  phrase,
  taskActors,
} from "@holdfast/base";
import type { Language } from "@holdfast/i18n";
import type { Logger } from "@holdfast/observability";
import { GetGuestPolicyRequestSchema } from "@holdfast/proto/master/v1/guests";
import { BeginSignInSchema, ContinueSignInSchema, IssueCodeSchema } from "@holdfast/proto/master/v1/sign_in";
import type { CommandCase, RequestScope } from "../fs/ports.ts";
import { newRequestId } from "../fs/request-id.ts";
import { guestCodeMessage } from "../messages/guest-wording.ts";
import { languageOfRecipient } from "../messages/wording.ts";
import { findUser } from "./account-lookup.ts";
import { authenticate } from "./authenticate.ts";
import { requireEmail } from "./credentials.ts";
import { addressAttempts, guestAttemptsOf, keysOf } from "./limits/attempts.ts";
import { codeMacOf } from "./proof.ts";
import { issueDeviceToken } from "./secrets/device-token.ts";
import { newCode, typedCode } from "./secrets/one-time-code.ts";
import { newToken, tokenSha256 } from "./secrets/token.ts";
import type { SessionsDeps, SignInOrigin, StartedSession } from "./session-deps.ts";
import { sessionLifetime } from "./session-lifetime.ts";

interface GuestOrigin extends SignInOrigin {
  readonly email: string;
  /** The token from an earlier sign-in in the same browser; see `issueDeviceToken`. */
  readonly deviceToken?: string | undefined;
}

interface CodeRequest extends GuestOrigin {
  readonly keepSignedIn: boolean;
  /** The language of the request. See `languageOfRecipient`. */
  readonly language: Language;
}

/**
 * Signs guests in with a code that is sent to their e-mail address. No response reveals whether an address belongs to a
 * guest, to a full account or to nobody.
 */
export class GuestSignIn {
  readonly #deps: SessionsDeps & { readonly logger: Logger };

  constructor(deps: SessionsDeps & { readonly logger: Logger }) {
    this.#deps = deps;
  }

  /**
   * Returns the ticket of a new sign-in, and sends its code if the address is a guest's. The method returns before it
   * looks up the address, so that its duration reveals nothing. Errors: invalidArgument, precondition, tooBusy.
   */
  async requestCode(request: CodeRequest, scope: RequestScope): Promise<string> {
    const deps = this.#deps;
    requireEmail(request.email);
    const { isOff } = await deps.masters.queries.getGuestPolicy(create(GetGuestPolicyRequestSchema), scope);
    if (isOff)
      throw new HoldfastError(
        "precondition",
        phrase("An administrator has turned off guest access. Ask the person who invited you for a link instead."),
      );
    const { sending } = await guestAttemptsOf(deps, request, scope);
    await deps.attempts.admit([sending, ...addressAttempts(request.ip)], scope.signal);
    const ticket = newToken(deps.random);
    this.#sendCode(request, ticketSha256Of(ticket, request.email)).catch((thrown: unknown) =>
      deps.logger.warn("gateway.guest_code_not_sent", { reason: String(thrown) }),
    );
    return ticket;
  }

  /** Checks a code and starts a session. Errors: invalidArgument, unauthenticated, tooBusy, unavailable. */
  async signIn(
    proof: GuestOrigin & { readonly ticket: string; readonly code: string },
    scope: RequestScope,
  ): Promise<StartedSession> {
    const deps = this.#deps;
    const code = typedCode(proof.code);
    if (code === undefined)
      throw new HoldfastError(
        "invalidArgument",
        phrase("The code must have six digits. Check the code and try again."),
      );
    const { sending, guessing } = await guestAttemptsOf(deps, proof, scope);
    const attempts = [guessing, ...addressAttempts(proof.ip)];
    await deps.attempts.admit(attempts, scope.signal);
    const ticketSha256 = ticketSha256Of(proof.ticket, proof.email);
    const token = newToken(deps.random);
    const value = create(ContinueSignInSchema, {
      ticketSha256,
      codeMac: await codeMacOf(deps, { ticketSha256, code }, scope),
      tokenSha256: tokenSha256(token),
      successfulAttempts: keysOf([...attempts, sending]),
      address: proof.ip ?? "",
      isGuest: true,
    });
    const deviceToken = await issueDeviceToken(deps, proof.email, scope.signal);
    const done = await this.#execute({ case: "continueSignIn", value }, scope).catch(
      ignoringKinds("notFound", "precondition"),
    );
    // The masters commit a wrong code for a real sign-in. Commit something for any other ticket too, so that both
    // failures take the same time.
    if (done === undefined) await deps.attempts.admit([{ kind: "guestCode", value: token }], scope.signal);
    if ((done?.outcome?.userId ?? 0n) === 0n) {
      deps.failedSignIns.noteByName("code", proof.email, scope);
      throw new HoldfastError(
        "unauthenticated",
        phrase("This code is incorrect or has expired. Check the code, or request a new one."),
      );
    }
    return { caller: await authenticate(deps, token, scope), channel: "browser", token, deviceToken };
  }

  async #sendCode(request: CodeRequest, ticketSha256: Uint8Array): Promise<void> {
    const deps = this.#deps;
    // The HTTP request has already ended, so its signal cannot be used. The master client applies its own deadline.
    const scope = { signal: new AbortController().signal, requestId: newRequestId(deps.random) };
    const user = await findUser(deps.masters, { email: normaliseEmail(request.email) }, scope);
    if (user?.isGuest !== true || user.isDisabled) return;
    const channel = "browser";
    const { absoluteMs } = sessionLifetime({ isAdmin: false, channel, keepSignedIn: request.keepSignedIn });
    const session = { userId: user.userId, channel, lifetimeMs: BigInt(absoluteMs), client: request.client };
    const begin = create(BeginSignInSchema, { ...session, ticketSha256, isGuest: true });
    await this.#execute({ case: "beginSignIn", value: begin }, scope);
    const code = newCode(deps.random);
    const codeMac = await codeMacOf(deps, { ticketSha256, code }, scope);
    const issue = create(IssueCodeSchema, { ticketSha256, way: "email", codeMac });
    await this.#execute({ case: "issueCode", value: issue }, scope);
    const wording = guestCodeMessage(code, languageOfRecipient(user, request.language));
    // The code goes to the stored address, because a mail server may deliver another spelling to someone else.
    const message = { ...wording, to: user.email, expiresAtMs: deps.clock.wallMs() + codeLifetimeMs };
    deps.messages.send(message, anonymousClient(request.ip));
  }

  /** Executes a command with a new request id, because one request from the browser leads to several commands. */
  #execute(command: CommandCase, { signal, span }: RequestScope) {
    const { masters, random } = this.#deps;
    return masters.execute(command, { requestId: newRequestId(random), signal, span, actor: taskActors.signIn });
  }
}

/**
 * Returns the hash under which the masters store a guest's sign-in. It includes the address, so that guesses are always
 * counted against the right address. It also makes the ticket useless for two-factor authentication, whose errors would
 * reveal that the sign-in exists.
 */
function ticketSha256Of(ticket: string, email: string): Uint8Array {
  return tokenSha256(JSON.stringify(["guest", ticket, emailKey(email)]));
}
