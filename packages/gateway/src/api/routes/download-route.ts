import type { Gateway } from "../../build-gateway.ts";
import type { OpenFile } from "../../fs/read-file.ts";
import { answerContent } from "../../http/answer-content.ts";
import { versionEtag } from "../../http/conditional.ts";
import { contentDisposition } from "../../http/content-disposition.ts";
import { contentTypeOf, inlinePolicyOf } from "../../http/content-type.ts";
import { idOf, queryText, type Exchange } from "../../http/exchange.ts";

/** `GET|HEAD /api/v1/files/<entryId>/content`: downloads a file or a range of it. Source: RFC 9110. */
export async function getContent(
  gateway: Gateway,
  exchange: Exchange,
  [entryId = ""]: readonly string[],
): Promise<void> {
  const { url, scope } = exchange;
  const caller = await exchange.caller();
  const versionId = idOf(queryText(url, "version") ?? "0");
  const file = await gateway.files(caller, scope).open({ id: idOf(entryId) }, versionId);
  setFileHeaders(exchange, file, queryText(url, "inline") === "1");
  await answerContent(exchange, { ...file, tag: versionEtag(file.versionId), userId: caller.userId });
}

function setFileHeaders({ response }: Exchange, file: OpenFile, isInline: boolean): void {
  const contentType = contentTypeOf(file.entry.name);
  response.setHeader("Content-Type", contentType);
  response.setHeader("Content-Disposition", contentDisposition(isInline ? "inline" : "attachment", file.entry.name));
  response.setHeader("Content-Security-Policy", inlinePolicyOf(contentType));
  response.setHeader("Last-Modified", new Date(file.modifiedAtMs).toUTCString());
  // `Last-Modified` only has whole seconds.
  response.setHeader("X-Modified-At-Ms", file.modifiedAtMs);
}
