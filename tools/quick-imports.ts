import { registerHooks, setSourceMapsSupport, type ResolveFnOutput } from "node:module";

// Our own code needs no source maps, and Node would otherwise read the source maps of every library.
setSourceMapsSupport(false);

/** Caches resolved imports, keyed by the importing package, the conditions and the name. */
const resolvedNames = new Map<string, ResolveFnOutput>();

// Vitest sends a message for each of our imports, so that its watch mode knows what to rerun, and Node accesses the
// disk to resolve each one. With thousands of imports, this would add several seconds to each `npm test` project.
registerHooks({
  resolve(specifier, context, next) {
    const { parentURL, conditions } = context;
    if (parentURL === undefined || parentURL.includes("/node_modules/")) return next(specifier, context);
    if (/^\.\.?\/.*\.ts$/.test(specifier)) return { url: new URL(specifier, parentURL).href, shortCircuit: true };
    const [sourceFolder] = /^.*\/src\//.exec(parentURL) ?? [];
    if (sourceFolder === undefined || !/^(@|node:)/.test(specifier)) return next(specifier, context);
    const key = `${sourceFolder} ${conditions.join()} ${specifier}`;
    const resolved = resolvedNames.get(key) ?? next(specifier, context);
    resolvedNames.set(key, resolved);
    return { ...resolved, shortCircuit: true };
  },
});
