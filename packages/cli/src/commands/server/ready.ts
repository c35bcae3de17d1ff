import { errorMessageOf, HoldfastError, secondMs } from "@holdfast/base";
import { defineCommand } from "../../command.ts";
import { anyText } from "../../values.ts";

const timeoutMs = 5 * secondMs;

export const ready = defineCommand({
  name: "ready",
  summary: "check whether the server can store files; for a container's health check",
  details:
    "The command needs no sign-in. It exits with code 0 if the server is ready, and with 7 if it is not. A first S3 key and its buckets exist by the time that the server is ready.",
  options: {
    server: {
      value: anyText("URL"),
      help: "the URL of the web app (default: port HOLDFAST_PORT or 8080 on this machine)",
    },
  },
  examples: ["holdfast ready", "holdfast ready --server https://drive.example.org"],
  async run({ server = `http://127.0.0.1:${process.env["HOLDFAST_PORT"] ?? 8080}` }, { output }) {
    const url = `${server.replace(/\/$/, "")}/readyz`;
    const response = await fetch(url, { signal: AbortSignal.timeout(timeoutMs) }).catch((error: unknown) => {
      const reason = errorMessageOf(error instanceof Error ? (error.cause ?? error) : error);
      throw new HoldfastError("unavailable", `Holdfast does not answer at ${server}: ${reason}`, { cause: error });
    });
    const reason = (await response.text()).trim();
    if (!response.ok) throw new HoldfastError("unavailable", `Holdfast is not ready. ${reason}`);
    output.document({ isReady: true });
    output.line("Holdfast is ready.");
  },
});
