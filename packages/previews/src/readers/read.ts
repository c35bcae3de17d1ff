import type { SourceFile } from "../decoders/source-file.ts";
import type { DocumentJob } from "../jobs.ts";

/**
 * Readers stop after this much CPU time and return the text found so far. The worker itself is killed after twice this
 * time, or later if `--preview-cpu-seconds` has been raised.
 */
const cpuMsMax = 10_000;
/** Text recognition also stops after this much elapsed time. */
const ocrMsMax = 60_000;

/**
 * Runs a job on a file. Returns undefined if the job does not apply to this kind of file. Throws `DecodeFailure` or an
 * error from one of the libraries.
 */
export async function readDocument(
  file: SourceFile,
  job: Exclude<DocumentJob, "pages">,
): Promise<Uint8Array | undefined> {
  const [startedMs, usage] = [performance.now(), process.cpuUsage()];
  const isTimeUp = (): boolean => {
    const { user, system } = process.cpuUsage(usage);
    // tesseract is another process, whose CPU time is not counted here, so OCR is also limited by the clock.
    return (user + system) / 1000 > cpuMsMax || (job === "ocr" && performance.now() - startedMs > ocrMsMax);
  };
  const jobs = {
    text: async () => (await import("./read-text.ts")).readText(file, isTimeUp),
    ocr: async () => (await import("./ocr.ts")).readScans(file, isTimeUp),
    contents: async () => (await import("./archive-contents.ts")).listArchive(file),
  };
  const result = await jobs[job]();
  return result === undefined ? undefined : new TextEncoder().encode(JSON.stringify(result));
}
