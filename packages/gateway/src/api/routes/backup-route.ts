import { once } from "node:events";
import { create } from "@bufbuild/protobuf";
import { GetClusterStatusRequestSchema } from "@holdfast/proto/master/v1/status";
import type { Gateway } from "../../gateway.ts";
import type { Exchange } from "../../http/exchange.ts";

/**
 * Serves `POST /api/v1/backups?recipient=age1...`. If an error occurs after the response has begun, the connection is
 * closed.
 */
export async function postBackup({ masters }: Gateway, exchange: Exchange): Promise<void> {
  const { response, url, scope } = exchange;
  // A streaming call is not redirected to the leader, so a unary query finds the leader first.
  await masters.queries.getClusterStatus(create(GetClusterStatusRequestSchema), scope);
  for await (const data of masters.backup(url.searchParams.get("recipient") ?? "", scope.signal)) {
    if (!response.headersSent)
      response.writeHead(200, { "Content-Type": "application/octet-stream", "Cache-Control": "no-store" });
    if (!response.write(data)) await once(response, "drain", { signal: scope.signal });
  }
  response.end();
}
