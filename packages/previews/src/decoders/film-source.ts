/**
 * A video can be read in two ways: through its index with mediabunny, or as a stream for ffmpeg, which cannot seek in a
 * pipe.
 */
import { CustomSource, Input, MATROSKA, MP4, QTFF, WEBM } from "mediabunny";
import { findMovieIndex, indexBeforeFrames } from "../core/movie-index.ts";
import { runPlan, type SourceFile } from "./source-file.ts";

const pieceBytes = 1024 * 1024;
const streamedBytesMax = 256 * pieceBytes;

/** Opens a video whose container has an index. Only the requested parts are read. */
export function openIndexed(file: SourceFile): Input {
  const read = (startBytes: number, endBytes: number): Promise<Uint8Array> =>
    file.read({ offsetBytes: startBytes, lengthBytes: endBytes - startBytes });
  const source = new CustomSource({ getSize: () => file.sizeBytes, read });
  return new Input({ source, formats: [MP4, QTFF, MATROSKA, WEBM] });
}

/**
 * Streams a video from its start, reading only as much as is consumed. An index at the end of the file is moved to the
 * front.
 */
export async function* streamOf(file: SourceFile): AsyncGenerator<Uint8Array> {
  const layout = await runPlan(file, findMovieIndex());
  if (layout?.framesAtBytes === undefined) return yield* piecesOf(file, 0, file.sizeBytes);
  yield* piecesOf(file, 0, layout.framesAtBytes);
  yield indexBeforeFrames(await file.read(layout.index));
  yield* piecesOf(file, layout.framesAtBytes, layout.index.offsetBytes);
}

/** Streams a range of a file in pieces, up to 256 MiB. */
export async function* piecesOf(file: SourceFile, startBytes: number, endBytes: number): AsyncGenerator<Uint8Array> {
  const end = Math.min(endBytes, startBytes + streamedBytesMax);
  for (let offsetBytes = startBytes; offsetBytes < end; offsetBytes += pieceBytes)
    yield await file.read({ offsetBytes, lengthBytes: Math.min(pieceBytes, end - offsetBytes) });
}
