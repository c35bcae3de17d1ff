/** Windows treats these names as devices, even if an extension follows. */
const deviceName = /^(?:con|prn|aux|nul|conin\$|conout\$|(?:com|lpt)[0-9¹²³])(?= *(?:\.|$))/i;
/** HFS+ skips these characters when it compares names. */
const ignoredByMacOs = /[\u200c-\u200f\u202a-\u202e\u206a-\u206f\ufeff]/g;

/**
 * Converts a name to one that Windows can store. Forbidden characters and a trailing dot or space become "_", and a
 * device name gets an underscore: "nul.txt" becomes "nul_.txt".
 */
export function portableName(name: string): string {
  return name.replaceAll(/[\\:*?"<>|]|[. ]$/g, "_").replace(deviceName, "$&_");
}

/**
 * Returns a key that is equal for all names that Windows or macOS could treat as the same. It ignores case, the Unicode
 * normal form, invisible characters, and trailing dots and spaces.
 */
export function nameCollisionKey(name: string): string {
  // The name is converted to lower case first, because otherwise "ß" would become "SS" while "ẞ" stayed unchanged.
  const folded = name.normalize("NFD").replaceAll(ignoredByMacOs, "").toLowerCase().toUpperCase().normalize("NFD");
  return folded.replace(/[. ]+$/, "");
}
