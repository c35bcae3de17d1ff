import { spawn } from "node:child_process";
import { once } from "node:events";
import { connect } from "node:net";
import { expect, test } from "vitest";

const openFilesMax = 200;
const connectionsMax = openFilesMax / 4;

/** A server that prints its port and opens a file for every request. */
const program = `
  import { readFile } from "node:fs";
  import { defaultHttpConfig } from "./http-config.ts";
  import { startHttpServer } from "./http-server.ts";
  const { address } = await startHttpServer({ ...defaultHttpConfig, port: 0 }, (_request, response) =>
    readFile("http-server.ts", (error) => response.end(error?.code ?? "opened")));
  console.log(address.split(":")[1]);`;

test.runIf(process.platform === "linux")(
  "idle connections leave enough file descriptors for files and new clients",
  async () => {
    using cleanup = new DisposableStack();
    const command = `ulimit -n ${openFilesMax}; exec "$0" --input-type=module --eval "$1"`;
    const server = cleanup.use(spawn("sh", ["-c", command, process.execPath, program], { cwd: import.meta.dirname }));
    const port = Number(String(await once(server.stdout, "data")));
    const open = () => cleanup.adopt(connect(port, "127.0.0.1"), (socket) => socket.destroy());
    // The server has several listening sockets, so it does not accept connections in their order. It has accepted all
    // of them once it has closed the surplus.
    const { promise: allAccepted, resolve } = Promise.withResolvers<void>();
    let openCount = openFilesMax;
    const countClose = () => --openCount === connectionsMax && resolve();
    for (let count = 0; count < openFilesMax; count++) open().resume().once("close", countClose);
    await allAccepted;
    const last = open();
    last.write("GET / HTTP/1.1\r\nHost: drive\r\n\r\n");
    expect(String(await once(last, "data"))).toMatch(/opened$/);
  },
);
