export * from "./languages.ts";
export { translatePhrase } from "./node/translate-phrase.ts";
