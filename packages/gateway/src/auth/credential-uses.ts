import { create } from "@bufbuild/protobuf";
import { hourMs, isMaintenanceDue, minuteMs, toHex } from "@holdfast/base";
import type { Logger } from "@holdfast/observability";
import { RecordUseSchema } from "@holdfast/proto/master/v1/app_passwords";
import { createCache, type Cache, type Clock, type Random, type RestState } from "@holdfast/runtime";
import type { Caller } from "../fs/caller.ts";
import type { Masters } from "../fs/ports.ts";
import { newRequestId } from "../fs/request-id.ts";
import { actorOf } from "../fs/requester.ts";

export interface CredentialUsesDeps {
  readonly masters: Masters;
  readonly clock: Clock;
  readonly rest?: RestState | undefined;
  readonly random: Random;
  readonly logger: Logger;
}

const sameAddressIntervalMs = hourMs;
const intervalMsMin = minuteMs;
const notedMax = 10_000;

/**
 * Tells the masters when and from which IP address each session and app password is used. A use is recorded once an
 * hour, or up to once a minute if the address changes. While the gateway is idle, once a day is enough, because a client
 * that only waits would otherwise keep the disks awake. Requests do not wait for the record to be stored.
 */
export class CredentialUses {
  readonly #deps: CredentialUsesDeps;
  /** The hex hashes of the credentials whose use was recorded within the last `intervalMsMin`. */
  readonly #noted: Cache<string, true>;

  constructor(deps: CredentialUsesDeps) {
    this.#deps = deps;
    this.#noted = createCache({ sizeMax: notedMax, expiry: { clock: deps.clock, afterMs: intervalMsMin } });
  }

  /** Notes a request. `ip` is the client's address, or undefined if a proxy hides it. */
  note(caller: Caller, ip: string | undefined): void {
    const { atMs, address } = caller.lastUse;
    const nowMs = this.#deps.clock.wallMs();
    const isDue =
      this.#deps.rest?.isBusy === false ? isMaintenanceDue(atMs, nowMs) : nowMs - atMs >= sameAddressIntervalMs;
    if (address === (ip ?? "") && !isDue) return;
    const key = toHex(caller.tokenSha256);
    if (this.#noted.has(key)) return;
    this.#noted.set(key, true);
    this.#record(caller, ip ?? "").catch((thrown: unknown) => {
      this.#deps.logger.warn("gateway.use_not_recorded", { reason: String(thrown) });
    });
  }

  async #record(caller: Caller, address: string): Promise<void> {
    const { masters, random } = this.#deps;
    const value = create(RecordUseSchema, { tokenSha256: caller.tokenSha256, address });
    // The client's request may end first, so its signal is not used. The master client applies its own deadline.
    const scope = { requestId: newRequestId(random), signal: new AbortController().signal };
    // The masters do not let an app password that is limited to a folder change its account. This command is therefore
    // sent without a principal, which skips that check.
    await masters.execute({ case: "recordUse", value }, { ...scope, actor: actorOf(caller) });
  }
}
