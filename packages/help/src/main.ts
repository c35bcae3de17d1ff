// Builds the documentation site. The only argument is the output folder.
import path from "node:path";
import { must } from "@holdfast/base";
import { writeSite } from "./node/site.ts";

await writeSite(path.resolve(import.meta.dirname, "../../.."), must(process.argv[2], "an output folder is given"));
