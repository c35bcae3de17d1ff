// Patches are applied while the product's modules load, so the patch loader must be imported first.
if (process.argv.includes("--plant")) await import("@holdfast/tests-defects/load");
const { main } = await import("./simulate.ts");
process.exitCode = await main();
