import { once } from "node:events";
import { type AddressInfo, createServer } from "node:net";
import { setImmediate as nextTurn } from "node:timers/promises";
import { expect, test } from "vitest";
import { Connection, type Request, WrongAnswer } from "./connection.ts";

const sized = "HTTP/1.1 200 OK\r\ncontent-length: 5\r\n\r\n";
const chunked = "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n3\r\nh\r\n\r\nb\r\nello, world\r\n0\r\n\r\n";

/**
 * Sends a request twice on one connection, to a server that replies with `answer` in pieces. If `isClosed` is set, the
 * server replies only once and then closes the connection.
 */
async function ask(request: Omit<Request, "target">, answer: string, pieceLength: number, isClosed = false) {
  await using server = createServer({ noDelay: true }, (socket) =>
    socket.on("data", async () => {
      for (let at = 0; at < answer.length; at += pieceLength) {
        socket.write(answer.slice(at, at + pieceLength));
        await nextTurn();
      }
      if (isClosed) socket.end();
    }),
  );
  await once(server.listen(0, "127.0.0.1"), "listening");
  using connection = await Connection.open(`http://127.0.0.1:${(server.address() as AddressInfo).port}`);
  const counted = await connection.send({ ...request, target: "/" });
  const kept = await connection.send({ ...request, target: "/", isBodyKept: true });
  return [counted.sizeBytes, counted.body.toString(), kept.body.toString()];
}

test.each([1, 1000])("bodies are counted or kept when they arrive in pieces of %i bytes", async (pieceLength) => {
  expect(await ask({ method: "GET" }, `${sized}hello`, pieceLength)).toEqual([5, "", "hello"]);
  expect(await ask({ method: "GET" }, chunked, pieceLength)).toEqual([14, "", "h\r\nello, world"]);
  expect(await ask({ method: "HEAD" }, sized, pieceLength)).toEqual([5, "", ""]);
});

test("a refusal and a body that is cut short never count as a download", async () => {
  await expect(ask({ method: "GET" }, `${sized.replace("200 OK", "503 Busy")}later`, 1000)).rejects.toThrow(
    "HTTP 503 later",
  );
  await expect(ask({ method: "GET" }, `${sized}hell`, 1000, true)).rejects.toThrow("closed the connection");
});

test.each([1, 1000])(
  "a body that arrives in pieces of %i bytes is compared with the expected one",
  async (pieceLength) => {
    const askFor = (...pieces: string[]) =>
      ask({ method: "GET", expectedBody: pieces.map((piece) => Buffer.from(piece)) }, chunked, pieceLength);
    expect(await askFor("h\r\nel", "", "lo, world")).toEqual([14, "", "h\r\nello, world"]);
    for (const wrongEnd of ["lo, worlD", "Lo, world", "lo, worl", "lo, world!"])
      await expect(askFor("h\r\nel", wrongEnd)).rejects.toThrow(WrongAnswer);
  },
);
