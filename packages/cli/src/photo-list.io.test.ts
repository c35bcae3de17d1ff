import { expect, onTestFinished, test, vi } from "vitest";
import { startSearchingGateway } from "../../gateway/src/testing/searching-gateway.ts";
import { ls } from "./commands/browse.ts";
import { recordedContext } from "./testing/recorded-context.ts";

test("ls --photos lists both halves of a pair, by the camera's clock", async () => {
  const edge = await startSearchingGateway();
  onTestFinished(async () => {
    vi.unstubAllEnvs();
    await edge.stop();
  });
  vi.stubEnv("HOLDFAST_SERVER", edge.origin);
  vi.stubEnv("HOLDFAST_TOKEN", edge.bearer.Authorization.slice("Bearer ".length));
  const folderId = await edge.mkdir("Trip");
  const tags = JSON.stringify({ takenAtMs: Date.UTC(2024, 4, 1, 3), takenAtOffsetMinutes: 540, camera: "X100" });
  for (const name of ["a.jpg", "a.raf"]) await edge.write(name, tags, folderId);
  await edge.write("old.mp4", JSON.stringify({ takenAtMs: Date.UTC(1965, 0), isTakenAtUtc: true }));
  await edge.names("x100");
  const [all, trip] = [recordedContext(), recordedContext()];
  await ls.run(["--photos"], all);
  expect(all.documents[0]).toMatchObject({
    isIndexComplete: true,
    entries: [
      { path: "/Trip/a.jpg", takenAt: "2024-05-01T12:00:00", pairedWith: "/Trip/a.raf" },
      { path: "/Trip/a.raf" },
      { path: "/old.mp4", takenAt: "1965-01-01T00:00:00Z" },
    ],
  });
  await ls.run(["--photos", "-l", "/Trip"], trip);
  expect(trip.lines.join("\n")).toMatch(/TAKEN +CAMERA +NAME\n.*2024-05-01 12:00 +X100 +\/Trip\/a.jpg\n.*a.raf$/);
});
