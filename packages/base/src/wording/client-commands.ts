/** The shells for which gateways serve a script that installs the client. */
export type InstallShell = "sh" | "powershell";

/** Returns the command that installs or upgrades the client. `server` is a URL without a trailing slash. */
export function installCommandOf(shell: InstallShell, server: string): string {
  return shell === "sh"
    ? `curl -fsSL ${quoted(`${server}/install.sh`)} | sh`
    : `irm ${quoted(`${server}/install.ps1`)} | iex`;
}

/** Returns the command that starts syncing all of a user's files. */
export function firstSyncCommandOf(shell: InstallShell, server: string): string {
  return `holdfast sync add ${shell === "sh" ? "~/Holdfast" : '"$HOME\\Holdfast"'} / --server ${quoted(server)}`;
}

/** The brackets of an IPv6 address are a pattern in zsh. */
function quoted(url: string): string {
  return url.includes("[") ? `"${url}"` : url;
}
