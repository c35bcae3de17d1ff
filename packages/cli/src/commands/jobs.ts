import { toHoldfastError } from "../call-errors.ts";
import { defineCommand } from "../command.ts";
import { UsageError } from "../exit-code.ts";
import { openSession } from "../session.ts";
import { anyText, oneOf, wholeNumber, yesOption } from "../values.ts";
import { cancelExtraction, extractionListing } from "./extract.ts";
import { cancelRewind, rewindListing } from "./rewind.ts";
import { cancelUploads, uploadListing } from "./uploads.ts";

const kinds = ["upload", "extraction", "rewind"] as const;
const listings = { upload: uploadListing, extraction: extractionListing, rewind: rewindListing };
const kindArgument = { value: oneOf(...kinds), help: "upload, extraction or rewind" };

export const jobsLs = defineCommand({
  name: "jobs ls",
  summary: "list unfinished uploads, and recent extractions and rewinds",
  details: "The list includes uploads through your upload-only links, and other people's rewinds of your files.",
  arguments: { kind: { ...kindArgument, isOptional: true } },
  examples: ["holdfast jobs ls", "holdfast jobs ls rewind"],
  async run({ kind: only }, { output, signal }) {
    const session = await openSession();
    const document: Record<string, unknown> = {};
    const sections: string[] = [];
    for (const kind of only === undefined ? kinds : [only]) {
      try {
        const { documents, table } = await listings[kind](session, signal);
        document[`${kind}s`] = documents;
        if (documents.length === 0) sections.push(`There are no ${kind} jobs.`);
        else sections.push(only === undefined ? `Your ${kind} jobs:\n${table}` : table);
      } catch (thrown) {
        // An app password cannot list every kind.
        const error = toHoldfastError(thrown);
        if (only !== undefined || error.kind !== "denied") throw thrown;
        output.note(`The ${kind} jobs are not listed. ${error.message}`);
      }
    }
    output.document(document);
    output.line(sections.join("\n\n"));
  },
});

export const jobsCancel = defineCommand({
  name: "jobs cancel",
  summary: "cancel uploads, an extraction or a rewind",
  details:
    "Cancelling an upload deletes its stored parts. The changes that an extraction or a rewind has already made stay until you undo them.",
  arguments: {
    kind: kindArgument,
    id: {
      value: anyText(),
      isRepeated: true,
      isOptional: true,
      help: 'an id from "holdfast jobs ls", or the path of an upload (default: the running extraction or rewind)',
    },
  },
  options: {
    all: { help: "cancel all unfinished uploads" },
    yes: { ...yesOption, help: "has no effect, because the command never asks for confirmation" },
  },
  examples: ["holdfast jobs cancel rewind", "holdfast jobs cancel extraction 12", "holdfast jobs cancel upload --all"],
  async run({ kind, id: ids, all }, context) {
    if (kind === "upload") return cancelUploads(ids, all, context);
    if (all || ids.length > 1) throw new UsageError(`You can cancel only one ${kind} at a time.`);
    const [id] = ids.map((text) => BigInt(wholeNumber().parse(text)));
    return kind === "rewind" ? cancelRewind(id, context) : cancelExtraction(id, context);
  },
});
