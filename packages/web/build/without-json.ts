import type { Plugin } from "vite";

/**
 * Replaces protobuf's JSON functions with stubs that throw. Connect imports these functions, but the web app uses only
 * the binary format. Removing them makes the code for the first view 8 kB smaller.
 */
export function withoutJson(): Plugin {
  return {
    name: "without-json",
    apply: "build",
    transform(code, id) {
      if (!/@bufbuild\/protobuf\/dist\/esm\/(from|to)-json\.js$/.test(id)) return undefined;
      const stubs = [...code.matchAll(/^export function (\w+)/gm)].map(([, name]) => `export const ${name} = refuse;`);
      const refuse = `function refuse() { throw new Error("The web app is built without protobuf's JSON format."); }`;
      return { code: [refuse, ...stubs].join("\n"), map: null };
    },
  };
}
