import { createReadStream, existsSync } from "node:fs";
import { readFile } from "node:fs/promises";
import path from "node:path";
import { pipeline } from "node:stream/promises";
import { firstSyncCommandOf, HoldfastError } from "@holdfast/base";
import { readVersion } from "@holdfast/runtime/node";
import type { Exchange } from "./exchange.ts";
import { sendDocument } from "./public-documents.ts";

/** The build writes the files to this folder, in a checkout and in a release (tools/client/client-files.ts). */
const folder = path.resolve(import.meta.dirname, "../../../../node_modules/.cache/bundles/client");

/** The URL can come from the `Host` header, so it must not contain a character that could end a quoted string. */
const plainUrl = /^https?:\/\/[\w.:[\]-]+(\/[\w.~%+@-]+)*$/;

/**
 * Sends an installation script, or the archive with the client. The caller must have checked the path. Errors:
 * invalidArgument, unavailable.
 */
export async function sendClientFile({ request, response, url, info }: Exchange): Promise<void> {
  const file = path.join(folder, url.pathname);
  if (!existsSync(file))
    throw new HoldfastError("unavailable", "The client has not been built on this gateway. Tell your administrator.");
  if (file.endsWith(".tgz")) {
    response.writeHead(200, { "Content-Type": "application/gzip", "Cache-Control": "no-store" });
    return request.method === "HEAD" ? void response.end() : pipeline(createReadStream(file), response);
  }
  const server = info.webAppUrl.slice(0, -1);
  if (!plainUrl.test(server))
    throw new HoldfastError("invalidArgument", "The server's URL has characters that are not safe in a script.");
  const values: Readonly<Record<string, string>> = {
    "@SERVER@": server,
    "@VERSION@": readVersion(),
    "@NEXT_COMMAND@": firstSyncCommandOf(file.endsWith(".sh") ? "sh" : "powershell", server),
  };
  const text = (await readFile(file, "utf8")).replaceAll(/@[A-Z_]+@/g, (name) => values[name] ?? name);
  sendDocument(request, response, { type: "text/plain; charset=utf-8", text });
}
