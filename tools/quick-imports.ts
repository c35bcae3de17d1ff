import { registerHooks } from "node:module";

// Vitest sends a message for each import of ours, so that its watch mode knows what to run again, and Node looks at the
// disk to resolve it. With thousands of imports that takes each project of `npm test` more than a second.
registerHooks({
  resolve(specifier, context, next) {
    const { parentURL } = context;
    const isOurs =
      parentURL !== undefined && !parentURL.includes("/node_modules/") && /^\.\.?\/.*\.ts$/.test(specifier);
    return isOurs ? { url: new URL(specifier, parentURL).href, shortCircuit: true } : next(specifier, context);
  },
});
