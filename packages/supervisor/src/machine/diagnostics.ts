import { errorMessageOf } from "@holdfast/base";
import type { DiagnosticsRequest } from "@holdfast/proto/support/v1/support";
import type { LeaderLink } from "../leader-link.ts";
import { probeGateway } from "../probe-gateway.ts";
import { clusterSettings, type ClusterSettings } from "../settings.ts";
import { gatewayUrls } from "./gateway-urls.ts";

export interface DiagnosticsDeps {
  readonly dataPath: string;
  readonly link: Pick<LeaderLink, "sendDiagnostics">;
  readonly report: (line: string) => void;
}

/**
 * Returns a function that answers the leader's request for this machine's part of a support bundle. It works in the
 * background, and ignores requests in the meantime, because the leader repeats a request until it has the answer.
 */
export function answerDiagnostics(
  settings: ClusterSettings,
  { dataPath, link, report }: DiagnosticsDeps,
): (request: DiagnosticsRequest, signal: AbortSignal) => void {
  const answer = async ({ pseudonymKey, knownNames }: DiagnosticsRequest, signal: AbortSignal): Promise<void> => {
    // The module is imported on demand, because it is rarely needed.
    const { collectDiagnostics, openRedactor, packDiagnostics } = await import("@holdfast/observability/support");
    const metrics = await probeGateway(`${gatewayUrls(settings).own}/metrics`);
    const running = { settings: clusterSettings.printable(settings), gatewayMetrics: metrics?.text };
    const files = await collectDiagnostics(dataPath, await openRedactor(pseudonymKey, knownNames), running);
    await link.sendDiagnostics(pseudonymKey, await packDiagnostics(files), signal);
  };
  let isBusy = false;
  return (request, signal) => {
    if (isBusy) return;
    isBusy = true;
    void answer(request, signal)
      .catch((error: unknown) => {
        if (!signal.aborted) report(`This machine could not contribute to a support bundle: ${errorMessageOf(error)}`);
      })
      .finally(() => (isBusy = false));
  };
}
