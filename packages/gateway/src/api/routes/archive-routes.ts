import { HoldfastError, parseObject, phrase } from "@holdfast/base";
import type { Gateway } from "../../gateway.ts";
import type { OpenArchive, Selection } from "../../fs/archive/archives.ts";
import { answerContent } from "../../http/answer-content.ts";
import { contentDisposition } from "../../http/content-disposition.ts";
import { sendJson } from "../../http/error-response.ts";
import { idOf, readBodyText, type Exchange } from "../../http/exchange.ts";
import type { Reservation } from "../../http/request-usage.ts";

/** The size limit of the request body, which is enough for the largest allowed selection. */
const selectionBytesMax = 512 * 1024;
/**
 * The memory that is reserved while the files for a zip are being listed. The reservation limits how many zips a client
 * can prepare at the same time.
 */
const preparing: Reservation = { resource: "zip_memory", bytes: 16 * 2 ** 20 };

/** `POST /api/v1/archives`: creates a zip of files and folders, and returns its URL, which is valid for a day. */
export async function postArchive(gateway: Gateway, exchange: Exchange): Promise<void> {
  const caller = await exchange.caller();
  const selection = await readSelection(exchange);
  const { usage, scope } = exchange;
  const make = () => gateway.archives.make(caller, selection, scope);
  const archive = await usage.withMemory(preparing, scope.signal, make);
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
  const caller = await exchange.caller();
  await sendArchive(exchange, () => gateway.archives.open(caller, archiveId, exchange.scope));
}

/**
 * Answers `GET` or `HEAD` with a zip. `open` is called once memory has been reserved. Throws `tooBusy` or any error
 * from `open`.
 */
export function sendArchive(exchange: Exchange, open: () => Promise<OpenArchive>): Promise<void> {
  const { response, usage, scope } = exchange;
  return usage.withMemory(preparing, scope.signal, async (lease) => {
    const archive = await open();
    lease.resize(archive.memoryBytes);
    response.setHeader("Content-Type", "application/zip");
    response.setHeader("Content-Disposition", contentDisposition("attachment", `${archive.name}.zip`));
    await answerContent(exchange, archive, archive.tag);
  });
}

async function readSelection(exchange: Exchange): Promise<Selection> {
  const tooLarge = phrase("Too many items are selected. Select fewer items, or download their folder instead.");
  const text = await readBodyText(exchange, selectionBytesMax, tooLarge);
  const { entryIds, name = "", skipUnreadable = false } = parseObject(text) ?? {};
  const areIds = Array.isArray(entryIds) && entryIds.every((id) => typeof id === "string");
  if (!areIds || typeof name !== "string" || typeof skipUnreadable !== "boolean")
    throw new HoldfastError(
      "invalidArgument",
      'The request body must have the form {"entryIds": ["1", "2"], "name"?: "...", "skipUnreadable"?: true}. No zip was created.',
    );
  return { entryIds: entryIds.map(idOf), name, skipUnreadable };
}
