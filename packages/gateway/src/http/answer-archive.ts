import { contentDisposition } from "@holdfast/base";
import type { OpenArchive } from "../fs/archive/archives.ts";
import { answerContent } from "./answer-content.ts";
import type { Exchange } from "./exchange.ts";
import type { Reservation } from "./request-usage.ts";

/**
 * The memory that is reserved while the files for a zip are being listed. The reservation limits how many zips a client
 * can prepare at the same time.
 */
export const preparingZip: Reservation = { resource: "zip_memory", bytes: 16 * 2 ** 20 };

/**
 * Answers `GET` or `HEAD` with a zip. `open` is called once memory has been reserved. Throws `tooBusy` or any error
 * from `open`.
 */
export function sendArchive(exchange: Exchange, open: () => Promise<OpenArchive>): Promise<void> {
  const { response, usage, scope } = exchange;
  return usage.withMemory(preparingZip, scope.signal, async (lease) => {
    const archive = await open();
    lease.resize(archive.memoryBytes);
    response.setHeader("Content-Type", "application/zip");
    response.setHeader("Content-Disposition", contentDisposition("attachment", `${archive.name}.zip`));
    await answerContent(exchange, archive, archive.tag);
  });
}
