/** Returns a short name for a backup key: the end of its public key, which includes the key's checksum. */
export function backupKeyIdOf(recipient: string): string {
  return recipient.slice(-12);
}
