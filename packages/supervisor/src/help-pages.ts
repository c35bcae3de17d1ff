/**
 * References to the documentation, for messages about startup and recovery. Each reference includes the page's title,
 * because the web app that serves the page may be down when the message is printed.
 */
export const helpPages = {
  recovery: '"Recover from a failure" in the documentation (/help/administration/recover-from-a-failure)',
  restore: '"Restore the whole cluster" in the documentation (/help/administration/restore-the-cluster)',
  seeds: '"Set up three machines with seeds" in the documentation (/help/administration/set-up-machines-with-seeds)',
  encryption: '"Encrypt data at rest" in the documentation (/help/administration/encrypt-data-at-rest)',
  damagedFiles: '"Damaged files" in the documentation (/help/reference/formats/data-directory#damaged-files)',
} as const;
