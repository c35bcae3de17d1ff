import "./wrong-clock.ts";

/**
 * These tests load this module before each process's program (`node --import`). It plants the defects named in this
 * variable.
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
