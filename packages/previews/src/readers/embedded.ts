import type { SourceFile } from "../decoders/source-file.ts";

/**
 * Adds the text of an attachment or another embedded file. If `load` throws or the file is unreadable, the text is
 * marked as incomplete, and the rest of the document is still read.
 */
export type ReadEmbedded = (load: () => SourceFile | Promise<SourceFile>) => Promise<void>;
