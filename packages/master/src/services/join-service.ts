import { create } from "@bufbuild/protobuf";
import { HoldfastError } from "@holdfast/base";
import { limitWarnings, type Logger } from "@holdfast/observability";
import { IssueCertificateResponseSchema, JoinService } from "@holdfast/proto/master/v1/join";
import { serve, type PeerIdentity, type ServedService } from "@holdfast/rpc";
import type { Clock, KeyValueStore } from "@holdfast/runtime";
import { decideCertificate } from "../domain/cluster/nodes/decide-certificate.ts";
import { readerOf } from "../domain/store/tables.ts";
import type { JoinGate } from "./fleet/join-gate.ts";
import { requireLeader, type Leadership } from "../observed/leadership.ts";

/** Texts from unknown callers are shortened to this length in the log. */
const shownMax = 64;
const noIssuerMessage = "This cluster has no certificates: it is on loopback, or a trusted network.";

export interface CertificateIssuer {
  /** Returns a certificate as PEM. Errors: `invalidArgument` (invalid key or proof). */
  issue(
    request: { readonly publicKey: Uint8Array; readonly proof: Uint8Array },
    identity: PeerIdentity,
    nowMs: number,
  ): string;
}

export interface JoinServiceOptions {
  readonly clusterId: string;
  /** Undefined in a cluster on loopback, which does not use TLS. */
  readonly issuer: CertificateIssuer | undefined;
  readonly store: KeyValueStore;
  readonly leadership: Leadership;
  readonly joinGate: JoinGate;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** Issues certificates. Only the leader does, because it knows the valid tokens and the removed nodes. */
export function createJoinService(options: JoinServiceOptions): ServedService {
  const { clusterId, issuer, store, leadership, joinGate, clock, logger } = options;
  const warn = limitWarnings(logger, clock);
  return serve(JoinService, {
    issueCertificate: async ({ role, id, publicKey, proof, credential }, { caller }) => {
      if (issuer === undefined) throw new HoldfastError("precondition", noIssuerMessage);
      requireLeader(leadership);
      const atMs = Math.floor(clock.wallMs());
      const decided = decideCertificate(readerOf(store), { role, id, caller }, { proof: joinGate(credential), atMs });
      if (!decided.ok) {
        const asked = { role: role.slice(0, shownMax), id: id.slice(0, shownMax) };
        warn("fleet.certificate_refused", { ...asked, reason: decided.error.message });
        throw new HoldfastError(decided.error.kind, decided.error.message);
      }
      // The decision has refused all roles except these two.
      const identity: PeerIdentity = { clusterId, role: role === "node" ? "node" : "gateway", id };
      const certificate = issuer.issue({ publicKey, proof }, identity, atMs);
      logger.info("fleet.certificate_issued", { role, id });
      return create(IssueCertificateResponseSchema, { certificate });
    },
  });
}
