/** Immer, with support for maps and sets. The first view must not import this file, because it adds 5 kB. */
import { enableMapSet } from "immer";

enableMapSet();

export { castDraft, produce } from "immer";
