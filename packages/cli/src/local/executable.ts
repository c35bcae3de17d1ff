/** Returns whether the owner may execute a file with this mode. It is undefined on Windows, which has no such bit. */
export function isExecutableMode(mode: number): boolean | undefined {
  return process.platform === "win32" ? undefined : (mode & 0o100) !== 0;
}

/** Returns a mode in which everybody who may read the file may also execute it. */
export function executableMode(mode: number): number {
  return mode | ((mode & 0o444) >> 2);
}
