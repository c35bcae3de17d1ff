/** The process that holds the index files, because `node:sqlite` blocks its thread. It ends with its channel to the gateway. */
import { existsSync, mkdirSync } from "node:fs";
import path from "node:path";
import type { IndexAnswer, IndexCall } from "./index-process.ts";
import { OwnerFile } from "./owner-file.ts";

process.umask(0o077);
process.on("message", ({ id, ...call }: IndexCall & { readonly id: number }) => {
  // If the gateway has gone, nobody waits for the answer.
  process.send?.({ id, ...answer(call) }, () => undefined);
});

/** A file is opened for each call: that takes less than a millisecond, and a file that has vanished is noticed. */
function answer({ file, isNew, name, request, wantsBacklog }: IndexCall): IndexAnswer {
  try {
    if (isNew) mkdirSync(path.dirname(file), { recursive: true });
    else if (!existsSync(file)) return { failure: "the file has vanished" };
    using index = new OwnerFile(file, { isNew });
    const result: unknown = index[name](request as never);
    return { result: wantsBacklog ? index.backlog() : result };
  } catch (error) {
    return { failure: error instanceof Error ? error.message : String(error) };
  }
}
