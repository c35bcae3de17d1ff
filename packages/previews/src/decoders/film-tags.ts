import type { Input } from "mediabunny";
import { readMovieDate, recordingTags } from "../core/dates/film-date.ts";
import { durationMsOfPackets, tagsOfReport, type FilmReport } from "../core/film-report.ts";
import { matroskaTitle } from "../core/matroska.ts";
import { numberOf, textsOf, type Tags } from "../core/tags.ts";
import { probe } from "../node/ffmpeg.ts";
import { fallBack } from "./decoder-fallback.ts";
import { readEnds, tagsInBlocks } from "./embedded-tags.ts";
import { openIndexed, piecesOf, streamOf } from "./film-source.ts";
import { runPlan, type SourceFile } from "./source-file.ts";

const reportEntries =
  "format=format_name,duration,bit_rate:format_tags:stream_disposition=attached_pic:stream_side_data=rotation:" +
  "stream=codec_type,codec_name,width,height,sample_aspect_ratio";
/** How much is read at each end of a video: about 2 MB, in whole transport stream packets of 188 or 192 bytes. */
const endBytes = 188 * 192 * 56;

/**
 * Reads a video's tags with mediabunny, and completes them with ffprobe if it is installed. Returns undefined if
 * neither can read the file.
 */
export async function readFilmTags(file: SourceFile): Promise<Tags | undefined> {
  const input = openIndexed(file);
  const indexed = await indexedTags(file, input).catch(fallBack);
  const report = (await probe(streamOf(file), reportEntries)) as FilmReport | undefined;
  if ((report?.format ?? indexed) === undefined) return undefined;
  const ends = await readEnds(file);
  // Some cameras write the date at the end of an AVI file, which ffprobe does not reach in a pipe.
  const date = /ICRD[^]{4}(\d{4}[-\d: ]{0,15})/.exec(ends.at(-1)?.toString("latin1") ?? "")?.[1];
  const stated = Object.entries({ date, ...(indexed && (await input.getMetadataTags()).raw), ...report?.format?.tags });
  const recording = recordingTags({
    texts: new Map(stated.flatMap(([name, text]) => (typeof text === "string" ? [[name.toLowerCase(), text]] : []))),
    embedded: await tagsInBlocks(ends),
    head: file.head,
    created: await runPlan(file, readMovieDate()),
  });
  const tags = { ...tagsOfReport(report ?? {}), ...indexed, ...recording };
  if (tags.durationMs !== undefined || report?.format === undefined) return tags;
  return { ...tags, ...numberOf("durationMs", (await measureDurationMs(file, report.format)) || undefined) };
}

async function indexedTags(file: SourceFile, input: Input): Promise<Tags> {
  const [video, audio] = [await input.getPrimaryVideoTrack(), await input.getPrimaryAudioTrack()];
  const texts = await input.getMetadataTags();
  const [videoCodec, audioCodec] = [await video?.getCodec(), await audio?.getCodec()];
  return {
    ...textsOf({ ...texts, title: texts.title ?? new TextDecoder().decode(matroskaTitle(file.head)) }),
    ...numberOf("durationMs", Math.round((await input.computeDuration()) * 1000) || undefined),
    ...numberOf("widthPx", await video?.getDisplayWidth()),
    ...numberOf("heightPx", await video?.getDisplayHeight()),
    ...(typeof videoCodec === "string" ? { videoCodec } : {}),
    ...(typeof audioCodec === "string" ? { audioCodec } : {}),
  };
}

/**
 * Measures the duration if the container does not state it. Returns undefined if this would mean reading all of a large
 * file.
 */
async function measureDurationMs(
  file: SourceFile,
  format: NonNullable<FilmReport["format"]>,
): Promise<number | undefined> {
  const { sizeBytes } = file;
  // DV has a constant bit rate.
  if (format.format_name === "dv") return Math.round((sizeBytes * 8000) / Number(format.bit_rate));
  const isShort = sizeBytes <= 2 * endBytes;
  // Only in these formats can a reader find the next packet from any position, and each packet has a timestamp.
  if (!isShort && !/^(mpeg|mpegts|ogg)$/.test(format.format_name ?? "")) return undefined;
  async function* bothEnds(): AsyncGenerator<Uint8Array> {
    yield* piecesOf(file, 0, isShort ? sizeBytes : endBytes);
    if (!isShort) yield* piecesOf(file, sizeBytes - endBytes, sizeBytes);
  }
  const report = await probe(bothEnds(), "packet=stream_index,pts_time,duration_time");
  return durationMsOfPackets((report as FilmReport | undefined) ?? {});
}
