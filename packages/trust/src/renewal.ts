import { X509Certificate } from "node:crypto";
import { errorMessageOf } from "@holdfast/base";
import type { Logger } from "@holdfast/observability";
import type { TlsCredentials } from "@holdfast/rpc/node";
import type { Clock, Timers } from "@holdfast/runtime";
import { certificateLifetimeMs } from "./authority.ts";
import type { ClusterTrust } from "./cluster-trust.ts";

/** Checks are frequent, because correcting a wrong clock can make a certificate expire suddenly. */
const checkIntervalMs = 300_000;
/** A certificate is renewed when this share of its lifetime is left. */
const leftShareMin = 1 / 3;

/** Returns the wall-clock time, in ms, at which a certificate should be renewed. */
export function renewalAtMs(certificate: string): number {
  return new X509Certificate(certificate).validToDate.getTime() - certificateLifetimeMs * leftShareMin;
}

/**
 * Checks the certificate at startup and every five minutes, and renews it before it expires. A failed renewal is logged
 * and retried at the next check. Returns a function that stops the checks.
 */
export function keepRenewed(
  trust: ClusterTrust,
  renew: () => Promise<TlsCredentials>,
  { clock, timers, logger }: { readonly clock: Clock; readonly timers: Timers; readonly logger: Logger },
): () => void {
  let isRenewing = false;
  // Parsing a certificate is slow, so its due time is cached.
  let known = { certificate: "", dueAtMs: 0 };
  const renewIfDue = async (): Promise<void> => {
    const { certificate } = trust.current()?.own ?? {};
    if (certificate === undefined || isRenewing) return;
    if (certificate !== known.certificate) known = { certificate, dueAtMs: renewalAtMs(certificate) };
    if (clock.wallMs() <= known.dueAtMs) return;
    isRenewing = true;
    try {
      trust.use(await renew());
      logger.info("trust.certificate_renewed", {});
    } catch (error) {
      logger.warn("trust.renewal_failed", { reason: errorMessageOf(error) });
    } finally {
      isRenewing = false;
    }
  };
  void renewIfDue();
  const timer = timers.every(checkIntervalMs, () => void renewIfDue());
  return () => timer.cancel();
}
