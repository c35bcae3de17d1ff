import { createRequire } from "node:module";
import type * as Grpc from "@grpc/grpc-js";

const require = createRequire(import.meta.url);

/** Loads grpc-js at its first use: its 65 modules would delay the start of every process, and most never need it. */
export function loadGrpc(): typeof Grpc {
  const grpc = require("@grpc/grpc-js") as typeof Grpc;
  // Calls report their errors; grpc-js would also print them to the console.
  grpc.setLogVerbosity(grpc.logVerbosity.NONE);
  return grpc;
}
