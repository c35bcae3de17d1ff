const archiveEnding = /(?<=.)\.(zip|tar|tar\.gz|tgz|tar\.zst|tzst)$/i;

/** Returns whether a file's name says that it is an archive that Holdfast can extract. */
export function isExtractable(name: string): boolean {
  return archiveEnding.test(name);
}

/** Returns the name of an archive without its extension, such as "photos" for "photos.tar.gz". */
export function archiveStem(name: string): string {
  return name.replace(archiveEnding, "");
}
