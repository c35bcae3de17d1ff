/** Room is left for a number within the 100 bytes of an app password's name. */
const nameCharactersMax = 60;

/** The first match counts. Sources: the user agents in the apps' code. */
const knownApps: readonly (readonly [pattern: RegExp, name: string])[] = [
  [/^(.+) \(Desktop Client - (\w+)\)$/, "$1 (sync app on $2)"],
  [/^Mozilla\/5\.0 \((Android|iOS)\) (Nextcloud|ownCloud)-.*/i, "$2 on $1"],
  [/^Mozilla\/5\.0 \((\w+)\) mirall\/.*/, "Sync app on $1"],
];

/** Names a device by the user agent of its app, which anybody can choose: only short, printable ASCII is kept. */
export function deviceNameOf(userAgent: string): string {
  const plain = userAgent.slice(0, 300).replaceAll(/[^ -~]|"/g, "");
  const known = knownApps.find(([pattern]) => pattern.test(plain));
  const name = known === undefined ? plain : plain.replace(...known);
  return name.slice(0, nameCharactersMax).trim() || "Unnamed app";
}
