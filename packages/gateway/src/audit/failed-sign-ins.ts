import { create } from "@bufbuild/protobuf";
import { ignoreHoldfastError, normaliseEmail } from "@holdfast/base";
import type { Logger } from "@holdfast/observability";
import { GetUserRequestSchema } from "@holdfast/proto/master/v1/users";
import type { Masters, RequestScope } from "../fs/ports.ts";
import type { AuditRecorder } from "./recorder.ts";

/** The kinds of secret that a client can get wrong. */
type Credential = "password" | "code" | "passkey" | "app_password" | "link_password" | "s3_signature" | "s3_presigned";

interface KnownAccount {
  readonly userId: bigint;
  readonly email: string;
}

interface FailureDeps {
  readonly masters: Masters;
  readonly logger: Logger;
  readonly audit: AuditRecorder;
}

/**
 * Reports rejected secrets to the gateway's log, where fail2ban finds them, and to the audit log. A name is reported only
 * if it is an account's, because people type their password into the wrong field.
 */
export class FailedSignIns {
  readonly #deps: FailureDeps;

  constructor(deps: FailureDeps) {
    this.#deps = deps;
  }

  /** Reports a failure. `account` is undefined if the client has not named an existing account. */
  note(credential: Credential, account: KnownAccount | undefined, { origin }: RequestScope): void {
    const { address, protocol } = origin ?? {};
    this.#deps.logger.warn("gateway.sign_in_failed", { address, protocol, credential, user: account?.email });
    void this.#deps.audit.noteFailure(account?.userId ?? 0n, origin);
  }

  /**
   * Like `note`, for a name that has not been looked up. The response does not wait for the lookup, whose duration could
   * reveal whether the account exists.
   */
  noteByName(credential: Credential, name: string, scope: RequestScope): void {
    if (!name.includes("@")) return this.note(credential, undefined, scope);
    const { masters } = this.#deps;
    const request = create(GetUserRequestSchema, { email: normaliseEmail(name) });
    // A client that disconnects must not cancel the lookup. The master client applies its own deadline. If the
    // lookup fails, the failure is reported without an account.
    void masters.queries
      .getUser(request, { signal: new AbortController().signal })
      .catch(ignoreHoldfastError)
      .then((found) => this.note(credential, found?.user, scope));
  }
}
