import { once } from "node:events";
import type { Gateway } from "../build-gateway.ts";
import type { Exchange } from "./exchange.ts";

/** Serves `POST /api/v1/backups?recipient=age1...`. An error after the first bytes breaks the connection. */
export async function postBackup({ admin }: Gateway, exchange: Exchange): Promise<void> {
  const { response, url, scope } = exchange;
  for await (const data of admin.backup(await exchange.caller(), url.searchParams.get("recipient") ?? "", scope)) {
    if (!response.headersSent)
      response.writeHead(200, { "Content-Type": "application/octet-stream", "Cache-Control": "no-store" });
    if (!response.write(data)) await once(response, "drain", { signal: scope.signal });
  }
  response.end();
}
