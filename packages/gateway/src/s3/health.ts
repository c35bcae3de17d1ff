/** Serves MinIO's health endpoints, which compose files and `mc ready` use to wait for the server. */
import type { BareExchange } from "../http/exchange.ts";
import type { Readiness } from "../readiness.ts";
import type { Address } from "./address.ts";
import type { S3Headers } from "./headers.ts";
import { isReading } from "./routing.ts";

/** Returns the HTTP status of an endpoint. */
type HealthCheck = (readiness: Readiness, query: Address["query"]) => Promise<number>;

const statusOf = (isHealthy: boolean): number => (isHealthy ? 200 : 503);

const checks = new Map<string, HealthCheck>([
  // Many compose files start their app as soon as this endpoint answers, so it waits for the first key and the nodes.
  ["health/live", async (readiness) => statusOf(await readiness.hasStarted())],
  ["health/ready", async (readiness) => statusOf((await readiness.check()).isReady)],
  ["health/cluster/read", async (readiness) => statusOf(await readiness.canRead())],
  [
    "health/cluster",
    async (readiness, query) => {
      const { isReady } = await readiness.check();
      if (query.get("maintenance") !== "true") return statusOf(isReady);
      return isReady && (await readiness.canLoseMachine()) ? 200 : 412;
    },
  ],
]);

const signatureParameters = ["X-Amz-Algorithm", "X-Amz-Signature", "AWSAccessKeyId"];

/** Returns the check that a request asks for, if any. A signed request always addresses the bucket named "minio". */
export function findHealthCheck(method: string, address: Address, headers: S3Headers): HealthCheck | undefined {
  if (address.bucket !== "minio" || address.isHostStyle || !isReading(method)) return undefined;
  const isSigned =
    headers["authorization"]?.startsWith("AWS") === true || signatureParameters.some((name) => address.query.has(name));
  return isSigned ? undefined : checks.get(address.key);
}

/** Sends the answer of a health endpoint, which has no body. */
export function sendHealth({ response }: BareExchange, status: number): void {
  response.writeHead(status, { "Content-Length": 0, "Cache-Control": "no-store" }).end();
}
