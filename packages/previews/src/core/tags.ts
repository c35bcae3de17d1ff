import type { TakenAt } from "./dates/taken-at.ts";

/** Metadata of music, images, videos and PDFs. Any field can be missing. */
export interface Tags extends Partial<TakenAt> {
  readonly title?: string;
  readonly artist?: string;
  readonly album?: string;
  readonly year?: number;
  readonly trackNumber?: number;
  readonly durationMs?: number;
  /** Size after applying the orientation. */
  readonly widthPx?: number;
  readonly heightPx?: number;
  readonly camera?: string;
  /** The identifier that the image and the video of a Live Photo share. */
  readonly livePhotoId?: string;
  readonly pageCount?: number;
  /**
   * For example "avc", "hevc", "vp9" or "av1". The web app needs this, because a browser that does not support the
   * codec may play only the sound and report no error.
   */
  readonly videoCodec?: string;
  /** For example "aac", "opus", "ac3" or "dts". */
  readonly audioCodec?: string;
}

/** Returns the title, artist and album as tags, omitting missing and empty values. */
export function textsOf(tags: { readonly title?: string; readonly artist?: string; readonly album?: string }): Tags {
  const { title, artist, album } = tags;
  return Object.fromEntries(
    Object.entries({ title, artist, album }).filter(([, value]) => value !== undefined && value !== ""),
  );
}

/** Returns tags with one numeric field, or with no field if the number is unknown. */
export function numberOf(name: keyof Tags, value: number | null | undefined): Tags {
  return value === null || value === undefined || !Number.isFinite(value) ? {} : { [name]: value };
}

/** Returns the camera's name as a tag, or no tag if both parts are empty. */
export function cameraOf(maker = "", model = ""): Tags {
  // Many model names already start with the manufacturer's name.
  const camera = model.toLowerCase().startsWith(maker.toLowerCase().split(" ")[0] ?? "") ? model : `${maker} ${model}`;
  return camera.trim() === "" ? {} : { camera: camera.trim() };
}
