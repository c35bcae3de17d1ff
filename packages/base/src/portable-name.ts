/** Windows opens a device for these names, whatever extension follows. */
const deviceName = /^(?:con|prn|aux|nul|conin\$|conout\$|(?:com|lpt)[0-9¹²³])(?= *(?:\.|$))/i;
/** HFS+ skips these characters when it compares names. */
const ignoredByMacOs = /[\u200c-\u200f\u202a-\u202e\u206a-\u206f\ufeff]/g;

/**
 * A file name that Windows can store as it is. Forbidden characters and a final dot or space become "_", and the name of a
 * device gets one: "nul.txt" becomes "nul_.txt".
 */
export function portableName(name: string): string {
  return name.replaceAll(/[\\:*?"<>|]|[. ]$/g, "_").replace(deviceName, "$&_");
}

/**
 * Equal for all names that Windows or macOS could take for the same one: it ignores case, the Unicode form, invisible
 * characters, and dots and spaces at the end.
 */
export function nameCollisionKey(name: string): string {
  // Lower case first, because "ẞ" and "ß" only become "SS" that way.
  const folded = name.normalize("NFD").replaceAll(ignoredByMacOs, "").toLowerCase().toUpperCase().normalize("NFD");
  return folded.replace(/[. ]+$/, "");
}
