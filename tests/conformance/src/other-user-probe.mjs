// Finds out what another user of the machine can access in a cluster. It is plain JavaScript, because it runs without
// this repository's packages.
import { once } from "node:events";
import { open, readdir, readFile } from "node:fs/promises";
import { connect } from "node:http2";

/** { services: [{ address, path }], files: [path], pids: [number], pages: [url] } */
const wanted = JSON.parse(await readFile(process.argv[2], "utf8"));

const connections = new Map();

/** Returns the connection to an origin. It is reused while it stays open, because TLS handshakes are costly. */
function connectionTo(origin) {
  const known = connections.get(origin);
  if (known !== undefined && !known.session.closed && !known.session.destroyed) return known;
  const session = connect(origin, { rejectUnauthorized: false });
  session.on("error", () => undefined);
  const broken = new Promise((resolve) => session.once("close", () => resolve("no answer")));
  connections.set(origin, { session, broken });
  return { session, broken };
}

/** Makes a call with an empty message. Returns the gRPC status, or the reason why no status was received. */
async function call(origin, path) {
  const { session, broken } = connectionTo(origin);
  const answer = (async () => {
    const stream = session.request({ ":method": "POST", ":path": path, "content-type": "application/grpc+proto" });
    stream.on("error", () => undefined);
    stream.end(Buffer.alloc(5));
    const [headers] = await once(stream, "response");
    stream.resume();
    if (headers["grpc-status"] !== undefined) return headers["grpc-status"];
    const [trailers] = await once(stream, "trailers");
    return trailers["grpc-status"];
  })();
  return Promise.race([answer, broken]);
}

const services = await Promise.all(
  wanted.services.map(async ({ address, path }) => {
    const answers = await Promise.all([call(`https://${address}`, path), call(`http://${address}`, path)]);
    return { address, path, secured: answers[0], inTheClear: answers[1] };
  }),
);
for (const { session } of connections.values()) session.destroy();

/** Returns the paths that this user can open. */
async function readable(paths) {
  const found = [];
  for (const path of paths) {
    await open(path, "r").then(
      async (handle) => {
        await handle.close();
        found.push(path);
      },
      () =>
        readdir(path).then(
          () => found.push(path),
          () => undefined,
        ),
    );
  }
  return found;
}

const pages = await Promise.all(wanted.pages.map(async (url) => (await fetch(url)).text()));
const commandLines = await Promise.all(wanted.pids.map((pid) => readFile(`/proc/${pid}/cmdline`, "utf8")));
const readableFiles = await readable([...wanted.files, ...wanted.pids.map((pid) => `/proc/${pid}/environ`)]);
console.log(JSON.stringify({ uid: process.getuid(), services, readableFiles, told: [...pages, ...commandLines] }));
