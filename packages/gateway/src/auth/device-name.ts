/**
 * The maximum length of a device name. The name of an app password may have 100 bytes, so there is enough space to
 * append a number.
 */
const nameCharactersMax = 60;
const userAgentCharactersMax = 300;

/** The first matching pattern is used. The patterns come from the source code of the apps. */
const knownApps: readonly (readonly [pattern: RegExp, name: string])[] = [
  [/^(.+) \(Desktop Client - (\w+)\)$/, "$1 (sync app on $2)"],
  [/^Mozilla\/5\.0 \((Android|iOS)\) (Nextcloud|ownCloud)-.*/i, "$2 on $1"],
  [/^Mozilla\/5\.0 \((\w+)\) mirall\/.*/, "Sync app on $1"],
];

/**
 * Derives a device name from an app's user agent. Anybody can choose a user agent, so the name is shortened and limited
 * to printable ASCII.
 */
export function deviceNameOf(userAgent: string): string {
  const plain = userAgent.slice(0, userAgentCharactersMax).replaceAll(/[^ -~]|"/g, "");
  const known = knownApps.find(([pattern]) => pattern.test(plain));
  const name = known === undefined ? plain : plain.replace(...known);
  return name.slice(0, nameCharactersMax).trim() || "Unnamed app";
}
