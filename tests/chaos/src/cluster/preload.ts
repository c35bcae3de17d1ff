import "./wrong-clock.ts";

/** Loaded before the program of a process (`node --import`), only in these tests. Also plants defects. */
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
