import type { Plugin } from "vite";

/**
 * Connect brings protobuf's JSON format along, although the page only speaks the binary one. This plugin replaces its
 * functions with ones that throw. Saves 8 kB of the first view.
 */
export function withoutJson(): Plugin {
  return {
    name: "without-json",
    apply: "build",
    transform(code, id) {
      if (!/@bufbuild\/protobuf\/dist\/esm\/(from|to)-json\.js$/.test(id)) return undefined;
      const stubs = [...code.matchAll(/^export function (\w+)/gm)].map(([, name]) => `export const ${name} = refuse;`);
      const refuse = `function refuse() { throw new Error("The page is built without protobuf's JSON format."); }`;
      return { code: [refuse, ...stubs].join("\n"), map: null };
    },
  };
}
