// The peer process for raw-limits.ts. Usage: node raw-peer.ts LOG RECORD_BYTES. If a request begins with 0, the peer
// echoes it. If it begins with 1, the peer appends it to the log and answers with one byte. Requests must arrive one at
// a time, each in one piece.
import { createServer } from "node:net";
import { openRawLog } from "./raw-log.ts";

const [, , path = "", recordBytes = ""] = process.argv;
const log = openRawLog(path, Number(recordBytes));
const answer = Buffer.alloc(1);
const server = createServer((socket) => {
  socket.setNoDelay(true);
  socket.on("error", () => undefined);
  let untaken = 0;
  socket.on("data", (part) => {
    if (part[0] === 0) {
      socket.write(part);
      return;
    }
    for (untaken += part.length; untaken >= Number(recordBytes); untaken -= Number(recordBytes))
      log.append(() => socket.write(answer));
  });
});
server.listen(0, "127.0.0.1", () => {
  const address = server.address();
  process.send?.(typeof address === "object" ? address?.port : undefined);
});
process.on("disconnect", () => process.exit());
