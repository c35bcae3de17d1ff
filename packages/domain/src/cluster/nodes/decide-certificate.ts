import { ok, type Result } from "@holdfast/base";
import type { Refusal } from "../../kernel/decision.ts";
import { refuse } from "../../kernel/refusals.ts";
import type { TableReader } from "../../store/tables.ts";
import { admitByToken, type JoinProof } from "./decide-admission.ts";
import { explainRemoval } from "./replacements.ts";
import { nodeIntent, nodeNamePattern, nodeUuidPattern, nodeWithUuid } from "./tables.ts";

export interface CertificateInput {
  /** The role that the certificate is requested for. Only "node" and "gateway" are valid. */
  readonly role: string;
  /** A node's uuid, or a gateway's name. */
  readonly id: string;
  /** The identity in the caller's current certificate, or undefined if the caller has no certificate. */
  readonly caller: { readonly role: string; readonly id: string } | undefined;
}

/**
 * Decides whether a node or gateway gets a certificate. A caller that already has a certificate can renew it. The join
 * secret is accepted from any caller except a removed node. A join token is accepted only from nodes that are not in
 * the cluster yet, so that a token cannot be used to impersonate an existing node. Errors: `invalidArgument`, `denied`,
 * `precondition` (the node was removed).
 */
export function decideCertificate(
  tables: TableReader,
  { role, id, caller }: CertificateInput,
  { proof, atMs }: { readonly proof: JoinProof; readonly atMs: number },
): Result<undefined, Refusal> {
  const isNamed = role === "node" ? nodeUuidPattern.test(id) : role === "gateway" && nodeNamePattern.test(id);
  if (!isNamed)
    return refuse("invalidArgument", "A certificate request must contain a node's uuid or a gateway's name.");
  const row = role === "node" ? nodeWithUuid(tables, id) : undefined;
  if (row?.intent === nodeIntent.removed) return refuse("precondition", explainRemoval(tables, row));
  if (caller?.role === role && caller.id === id) return ok(undefined);
  if (proof.isAdmitted) return ok(undefined);
  if (role === "gateway") return refuse("denied", "A gateway needs the cluster's join secret to get a certificate.");
  if (row !== undefined) {
    return refuse(
      "denied",
      `${row.name} is already in the cluster, but did not present its certificate. ` +
        `If the certificate was lost or has expired, replace the node: holdfast admin node replace ${row.name}`,
    );
  }
  const admission = admitByToken(tables, { clusterId: "" }, { proof, atMs });
  return admission.ok ? ok(undefined) : admission;
}
