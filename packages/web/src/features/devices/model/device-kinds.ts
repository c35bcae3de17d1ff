import { isLoopbackUrl } from "@holdfast/base";

/** A kind of device or app, with the instructions for connecting it. */
export interface DeviceKind {
  readonly label: string;
  readonly detail: string;
  /** The name of its app password. It is undefined if the app gets one by signing in through the browser. */
  readonly passwordName: string | undefined;
  /** Returns the URL to enter in the app. `drive` is the URL of the web app, without a trailing slash. */
  readonly addressAt: (drive: string, loginName: string) => string;
  readonly steps: readonly string[];
  readonly note: string;
}

const webDavAt = (drive: string) => `${drive}/dav/`;

/** All kinds, in the order in which the page offers them. */
export const deviceKinds = {
  phone: {
    label: "Phone or tablet",
    detail: "Uploads your photos",
    passwordName: "Phone",
    addressAt: (drive) => drive,
    steps: [
      "Install the Nextcloud app for Android or iOS.",
      "Choose “Log in”, then the QR code, and scan this one.",
      "For your photos, turn on “Auto upload” in the app.",
    ],
    note: "The ownCloud app for Android takes the address, user name and password that come with the code.",
  },
  sync: {
    label: "Sync app",
    detail: "Keeps a folder in sync",
    passwordName: undefined,
    addressAt: (drive) => drive,
    steps: [
      "Install the Nextcloud desktop app for Windows, macOS or Linux.",
      "Choose “Log in”, and enter the address below.",
      "Your browser opens. Sign in there, and choose “Connect”.",
    ],
    note: "The app gets a password of its own. You don’t need to copy one.",
  },
  finder: {
    label: "Finder",
    detail: "A drive on a Mac",
    passwordName: "Finder",
    addressAt: webDavAt,
    steps: [
      "In Finder, choose Go, then “Connect to Server”.",
      "Enter the address, then the user name and the password.",
      "Let the keychain remember the password.",
    ],
    note: "",
  },
  explorer: {
    label: "File Explorer",
    detail: "A drive in Windows",
    passwordName: "File Explorer",
    addressAt: webDavAt,
    steps: [
      "Right-click “This PC”, and choose “Map network drive”.",
      "Enter the address as the folder, and tick “Connect using different credentials”.",
      "Enter the user name and the password.",
    ],
    note: "Windows refuses to open files of more than 50 MB this way. The sync app has no such limit.",
  },
  linux: {
    label: "Linux",
    detail: "GNOME Files, Dolphin",
    passwordName: "Linux file manager",
    addressAt: (drive) => webDavAt(drive).replace(/^http/, "dav"),
    steps: [
      "In your file manager, press Ctrl+L.",
      "Enter the address. In Dolphin, put “web” in front of it.",
      "Enter the user name and the password.",
    ],
    note: "",
  },
  other: {
    label: "rclone and others",
    detail: "Any WebDAV program",
    passwordName: "WebDAV program",
    addressAt: (drive, loginName) => `${drive}/remote.php/dav/files/${loginName}`,
    steps: [
      "Add a connection of the type WebDAV. In rclone, run “rclone config”.",
      "Enter the address, the user name and the password.",
      "If you are asked for a vendor, choose Nextcloud. Otherwise rclone misses changes that keep the size of a file.",
    ],
    note: "",
  },
  s3: {
    label: "S3",
    detail: "restic, aws, scripts",
    passwordName: "S3 program",
    addressAt: (endpoint) => endpoint,
    steps: [
      "Make a key, and give it to the program with the endpoint.",
      "Name one of your top folders as the bucket, or let the program make one. Most programs refuse a name with spaces.",
    ],
    note: "",
  },
} as const satisfies Record<string, DeviceKind>;

export type DeviceKindId = keyof typeof deviceKinds;

/** Returns warnings about what will not work for this kind of device at the URL `drive`, each with a remedy. */
export function obstaclesOf(kindId: DeviceKindId, drive: string): readonly string[] {
  const { protocol, hostname, pathname } = new URL(drive);
  const isLocal = isLoopbackUrl(drive);
  const isPlain = protocol === "http:";
  const isExplorer = kindId === "explorer";
  const reach = kindId === "phone" ? "A phone can’t reach" : "Only programs on this computer can reach";
  const obstacles = [
    isLocal &&
      `${reach} ${hostname}: on every device that means the device itself. Open the Drive at its address in your network, or ask an administrator for one.`,
    isExplorer &&
      isPlain &&
      "Windows won’t sign in at this address, because it sends passwords only over HTTPS. Use the sync app, or ask an administrator to turn on HTTPS.",
    isExplorer &&
      pathname !== "/" &&
      `Windows also asks for the folders above ${pathname}/dav/, which the proxy in front of the Drive must answer. If it can’t connect, use the sync app.`,
    !isExplorer &&
      isPlain &&
      !isLocal &&
      `This address has no HTTPS, so others in the network can read ${kindId === "s3" ? "" : "the password and "}your files. Use it only in a network that you trust.`,
  ];
  return obstacles.filter((obstacle) => obstacle !== false);
}

/**
 * Whether a device of this kind is still expected.
 *
 * @param made The passwords that the page has made.
 * @param arrived The app passwords that were first used since the page was opened.
 */
export function isWaitingFor(
  kindId: DeviceKindId,
  made: Partial<Record<DeviceKindId, { readonly name: string }>>,
  arrived: readonly { readonly name: string }[],
): boolean {
  // An app that signs in through the browser chooses its own name, so any unfamiliar name counts as that app.
  if (deviceKinds[kindId].passwordName === undefined) {
    return arrived.every(({ name }) => Object.values(made).some((password) => password.name === name));
  }
  const own = made[kindId];
  return own !== undefined && !arrived.some(({ name }) => name === own.name);
}

/**
 * Returns the login link that Nextcloud's apps scan or open. Values are not percent-encoded, because the iOS app does
 * not decode them.
 */
export function loginLinkOf(login: {
  readonly address: string;
  readonly loginName: string;
  readonly password: string;
}): string {
  return `nc://login/user:${login.loginName}&password:${login.password}&server:${login.address}`;
}
