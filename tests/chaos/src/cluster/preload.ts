import "./wrong-clock.ts";

/**
 * The chaos tests load this module before each process's program (`node --import`). The module plants the defects that
 * are named in this environment variable.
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
