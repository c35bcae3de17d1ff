import { createRequire } from "node:module";
import type * as Grpc from "@grpc/grpc-js";

const require = createRequire(import.meta.url);

/**
 * Loads grpc-js on first use. Loading its 65 modules at startup would delay every process, although most processes
 * never need it.
 */
export function loadGrpc(): typeof Grpc {
  const grpc = require("@grpc/grpc-js") as typeof Grpc;
  // Turn off the logging in grpc-js. Each call already reports its own error, and grpc-js would print the same error to
  // the console.
  grpc.setLogVerbosity(grpc.logVerbosity.NONE);
  return grpc;
}
