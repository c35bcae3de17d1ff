import type { Operation } from "./request.ts";

/** All of S3 that is served. Any other request gets 501 and changes nothing. */
export const operations: readonly Operation[] = [];
