export { isBeingRewound } from "./rewind/decide.ts";
