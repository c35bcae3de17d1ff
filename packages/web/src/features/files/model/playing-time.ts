/** Formats the length of a video or an audio file: "1:24", "1:02:07". */
export function formatPlayingTime(durationMs: number): string {
  const seconds = Math.round(durationMs / 1000);
  const parts = [Math.floor(seconds / 3600), Math.floor(seconds / 60) % 60, seconds % 60].slice(seconds < 3600 ? 1 : 0);
  return parts.map((part, position) => String(part).padStart(position === 0 ? 1 : 2, "0")).join(":");
}
