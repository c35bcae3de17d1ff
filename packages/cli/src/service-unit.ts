/** A systemd service that runs one Holdfast machine. */
export interface Service {
  readonly user: string;
  /** The program and its arguments. */
  readonly command: readonly string[];
  /** Additional lines for the sections [Unit] and [Service]. */
  readonly unitLines: readonly string[];
  readonly serviceLines: readonly string[];
}

/** The folder below /var/lib that systemd creates for the marker file. It must not be on the data disk. */
const markerFolder = "holdfast-marker";

/** The service of the Debian package. A test keeps deploy/debian/holdfast.service equal to its unit. */
export const packagedService: Service = {
  user: "holdfast",
  command: ["/usr/bin/holdfast", "start"],
  unitLines: ["Documentation=man:holdfast(1) man:holdfast.conf(5)", "RequiresMountsFor=/var/lib/holdfast"],
  serviceLines: [
    "Environment=HOLDFAST_CONFIG=/etc/holdfast/holdfast.conf",
    '# To keep data or off-site backups in another place, add a ReadWritePaths= line with "systemctl edit holdfast".',
    "ReadWritePaths=-/var/lib/holdfast -/var/lib/holdfast.unlock -/srv -/mnt -/media -/var/backups",
    "ProtectSystem=strict",
    "ProtectHome=yes",
    "PrivateTmp=yes",
  ],
};

/**
 * Describes a service for a checkout or a tarball. The program and its data can be in any folder, so only the system's
 * own folders are read-only. Relative paths in `command` are resolved from `directory`.
 */
export function customService(
  place: Pick<Service, "user" | "command"> & { readonly directory: string; readonly searchPath: string },
  writablePaths: readonly string[],
): Service {
  const serviceLines = [
    `WorkingDirectory=${place.directory.replaceAll("%", "%%")}`,
    `Environment=${quoted(`PATH=${place.searchPath}`)}`,
    ...writablePaths.map((folder) => `ReadWritePaths=${quoted(`-${folder}`)}`),
    "ProtectSystem=full",
  ];
  return { user: place.user, command: place.command, unitLines: [], serviceLines };
}

/** Quotes a word for a unit file, in which systemd would also expand "%". */
export function quoted(word: string): string {
  return /^[\w./:,=-]+$/.test(word) ? word : JSON.stringify(word).replaceAll("%", "%%");
}

/** Returns the value of `ExecStart` for a program and its arguments. systemd expands "$" there, unless it is doubled. */
export function unitCommandLine(words: readonly string[]): string {
  return words.map((word) => quoted(word).replaceAll("$", () => "$$")).join(" ");
}

const restrictions = `# The capability allows ports below 1024.
AmbientCapabilities=CAP_NET_BIND_SERVICE
CapabilityBoundingSet=CAP_NET_BIND_SERVICE
NoNewPrivileges=yes
LockPersonality=yes
PrivateDevices=yes
ProtectClock=yes
ProtectControlGroups=yes
ProtectHostname=yes
ProtectKernelLogs=yes
ProtectKernelModules=yes
ProtectKernelTunables=yes
ProtectProc=invisible
RestrictRealtime=yes
RestrictSUIDSGID=yes
# Netlink is needed to list the machine's addresses.
RestrictAddressFamilies=AF_INET AF_INET6 AF_UNIX AF_NETLINK
# LibreOffice and Ghostscript run in a sandbox, which needs these namespaces and mounts of its own.
RestrictNamespaces=user mnt net ipc pid
SystemCallFilter=@system-service @mount
SystemCallErrorNumber=EPERM
SystemCallArchitectures=native
# MemoryDenyWriteExecute is not set, because Node.js compiles JavaScript to machine code.`;

/** Returns the text of a service's unit file. */
export function unitOf({ user, command, unitLines, serviceLines }: Service): string {
  return `[Unit]
${["Description=Holdfast file store", ...unitLines].join("\n")}
Wants=network-online.target
After=network-online.target local-fs.target remote-fs.target

[Service]
Type=exec
# This lets "systemctl status" show the progress of a start.
NotifyAccess=all
User=${user}
ExecStart=${unitCommandLine(command)}
SyslogIdentifier=holdfast
UMask=0077
LimitNOFILE=65536
# A core dump would write keys and the contents of files to a disk that may not be encrypted.
LimitCORE=0
# The marker file keeps Holdfast from creating a new cluster when its data disk is missing.
StateDirectory=${markerFolder}
Environment=HOLDFAST_MARKER_FILE=/var/lib/${markerFolder}/data-folder
# Holdfast stops its roles in order, so that requests in progress can finish.
KillMode=mixed
TimeoutStopSec=90
# Holdfast restarts its own processes if the kernel kills them for using too much memory.
OOMPolicy=continue
Restart=on-failure
RestartSec=5
# Exit code 2 means that the settings are invalid or the machine was removed from the cluster.
RestartPreventExitStatus=2

${serviceLines.join("\n")}
${restrictions}

[Install]
WantedBy=multi-user.target
`;
}
