/** The Object Lock retention modes, spelled as in the S3 API, in events and in stored rows. */
export const retentionModes = { governance: "GOVERNANCE", compliance: "COMPLIANCE" } as const;

/** Returns whether a text from a request is one of the `retentionModes`. */
export function isRetentionMode(text: string | undefined): boolean {
  return text === retentionModes.governance || text === retentionModes.compliance;
}
