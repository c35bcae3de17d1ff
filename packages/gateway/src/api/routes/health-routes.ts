import type { Metrics } from "@holdfast/observability";
import type { Gateway } from "../../gateway.ts";
import type { Exchange } from "../../http/exchange.ts";

const metricsType = "text/plain; version=0.0.4; charset=utf-8";

/** Serves `GET /healthz`, `/readyz` and `/metrics` for load balancers and operators. */
export async function serveHealth(
  gateway: Gateway,
  metrics: Metrics,
  call: { readonly path: string; readonly response: Exchange["response"] },
): Promise<void> {
  const { path, response } = call;
  if (path === "/healthz") return sendText(response, 200, "ok\n");
  if (path === "/metrics") return sendText(response, 200, metrics.render(), metricsType);
  const { isReady, reason } = await gateway.readiness.check();
  sendText(response, isReady ? 200 : 503, `${isReady ? "ready" : reason}\n`);
}

/** Serves `GET /api/v1/metrics`. */
export async function getClusterMetrics(
  { clusterMetrics }: Gateway,
  { response, info, scope }: Exchange,
): Promise<void> {
  sendText(response, 200, await clusterMetrics.render(info.token, scope), metricsType);
}

/** Serves `GET /api/v1/metrics/token`. */
export async function getMetricsToken({ clusterMetrics }: Gateway, exchange: Exchange): Promise<void> {
  sendText(exchange.response, 200, await clusterMetrics.token(await exchange.caller(), exchange.scope));
}

function sendText(
  response: Exchange["response"],
  status: number,
  text: string,
  contentType = "text/plain; charset=utf-8",
): void {
  const bytes = Buffer.from(text);
  response.writeHead(status, {
    "Content-Type": contentType,
    "Content-Length": bytes.length,
    "Cache-Control": "no-store",
  });
  response.end(bytes);
}
