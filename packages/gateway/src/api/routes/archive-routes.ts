import { HoldfastError, parseObject } from "@holdfast/base";
import type { Gateway } from "../../build-gateway.ts";
import type { OpenArchive, Selection } from "../../fs/archive/archives.ts";
import { answerContent } from "../../http/answer-content.ts";
import { contentDisposition } from "../../http/content-disposition.ts";
import { sendJson } from "../../http/error-response.ts";
import { idOf, readBodyText, type Exchange } from "../../http/exchange.ts";

/** Enough for the maximum number of selected entries. */
const selectionBytesMax = 512 * 1024;

/** `POST /api/v1/archives`: creates a zip of files and folders, and returns its URL, which is valid for a day. */
export async function postArchive(gateway: Gateway, exchange: Exchange): Promise<void> {
  const caller = await exchange.caller();
  const selection = await readSelection(exchange);
  const archive = await gateway.archives.make(caller, selection, exchange.scope);
  const fileName = `${archive.name}.zip`;
  sendJson(exchange.response, 201, {
    address: `/api/v1/archives/${archive.archiveId}/${encodeURIComponent(fileName)}`,
    sizeBytes: archive.sizeBytes,
    name: fileName,
    leftOut: archive.leftOut,
  });
}

/** `GET|HEAD /api/v1/archives/<id>/<name>.zip`: downloads a zip or a range of it. */
export async function getArchive(
  gateway: Gateway,
  exchange: Exchange,
  [archiveId = ""]: readonly string[],
): Promise<void> {
  await sendArchive(exchange, await gateway.archives.open(await exchange.caller(), archiveId, exchange.scope));
}

/** Answers `GET` or `HEAD` with a zip. */
export async function sendArchive(exchange: Exchange, archive: OpenArchive): Promise<void> {
  const { response } = exchange;
  const caller = await exchange.caller();
  response.setHeader("Content-Type", "application/zip");
  response.setHeader("Content-Disposition", contentDisposition("attachment", `${archive.name}.zip`));
  await answerContent(exchange, archive, { tag: archive.tag, userId: caller.userId });
}

async function readSelection(exchange: Exchange): Promise<Selection> {
  const text = await readBodyText(exchange, selectionBytesMax, "The list of files is too long. Nothing was made.");
  const { entryIds, name = "", skipUnreadable = false } = parseObject(text) ?? {};
  const areIds = Array.isArray(entryIds) && entryIds.every((id) => typeof id === "string");
  if (!areIds || typeof name !== "string" || typeof skipUnreadable !== "boolean")
    throw new HoldfastError(
      "invalidArgument",
      'The body is {"entryIds": ["1", "2"], "name"?: "...", "skipUnreadable"?: true}. Nothing was made.',
    );
  return { entryIds: entryIds.map(idOf), name, skipUnreadable };
}
