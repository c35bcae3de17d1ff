import { create } from "@bufbuild/protobuf";
import { handledElsewhere, secondMs } from "@holdfast/base";
import { GetEncryptionStatusRequestSchema } from "@holdfast/proto/encryption/v1/encryption";
import type { Clock } from "@holdfast/runtime";
import type { Masters, RequestScope } from "../fs/ports.ts";

const cachedForMs = 5 * secondMs;

/** Tells whether the data of all machines is encrypted at rest. It asks the masters only while S3 is in use. */
export class EncryptionStatus {
  readonly #masters: Masters;
  readonly #clock: Clock;
  #isEncrypted = false;
  #expiresAtMs = -Infinity;
  #refreshing: Promise<void> | undefined;

  constructor({ masters, clock }: { readonly masters: Masters; readonly clock: Clock }) {
    this.#masters = masters;
    this.#clock = clock;
  }

  /**
   * Returns the status for a response header. It may be a few seconds old, and is false if the masters do not respond
   * in time. It never fails, so that it cannot fail a request that did not ask for encryption.
   */
  async isReported(): Promise<boolean> {
    if (this.#clock.monotonicMs() >= this.#expiresAtMs) await (this.#refreshing ??= this.#refresh());
    return this.#isEncrypted;
  }

  /**
   * Returns the status for a request that depends on it. A negative answer always comes from the masters, so that no
   * request is refused because of an earlier timeout. Errors: unavailable.
   */
  async isConfirmed(scope: RequestScope): Promise<boolean> {
    if (!this.#isEncrypted || this.#clock.monotonicMs() >= this.#expiresAtMs) this.#remember(await this.#ask(scope));
    return this.#isEncrypted;
  }

  async #refresh(): Promise<void> {
    const options = { timeoutMs: 5 * secondMs };
    this.#remember((await this.#ask(options).catch(handledElsewhere)) === true);
    this.#refreshing = undefined;
  }

  async #ask(options: Parameters<Masters["queries"]["getEncryptionStatus"]>[1]): Promise<boolean> {
    const query = this.#masters.queries.getEncryptionStatus(create(GetEncryptionStatusRequestSchema), options);
    return (await query).areAllEncrypted;
  }

  #remember(isEncrypted: boolean): void {
    this.#isEncrypted = isEncrypted;
    this.#expiresAtMs = this.#clock.monotonicMs() + cachedForMs;
  }
}
