import "./wrong-clock.ts";

/**
 * The chaos tests preload this module into every process with `node --import`. The module plants the defects that are
 * named in `CHAOS_PLANTED`.
 */
const planted = process.env["CHAOS_PLANTED"];

if (planted !== undefined) {
  await import("@holdfast/tests-defects/load");
  const { withPlanted } = await import("@holdfast/tests-defects");
  for (const defect of planted.split(",")) {
    // Never resolves, so the defect stays planted.
    withPlanted(defect, () => new Promise(() => {})).catch((error: unknown) => {
      throw error;
    });
  }
}
