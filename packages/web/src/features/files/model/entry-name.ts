import { nameBytesMax } from "@holdfast/base";

/** Explains why a name is not allowed. The text is empty for a valid name. */
export function nameProblem(name: string): string {
  if (name.trim() === "") return "A name is needed.";
  if (name.includes("/")) return "A name cannot contain “/”.";
  return new TextEncoder().encode(name).length > nameBytesMax ? "The name is too long." : "";
}

/** Names a pasted image after the local time, because browsers call every one "image.png". Other names are kept. */
export function pastedName(name: string, atMs: number): string {
  // The Swedish locale gives the sortable format "2026-03-14 09:05:00".
  const time = new Date(atMs).toLocaleString("sv").replaceAll(":", ".");
  return name.replace(/^image(?=\.\w+$)/, `Pasted picture ${time}`);
}
