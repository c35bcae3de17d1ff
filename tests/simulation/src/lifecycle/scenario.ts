/** A cluster applies a lifecycle rule while its clocks jump and its leaders lose power. */
import { controllerActor, dayMs, hourMs } from "@holdfast/base";
import { LifecycleFilterForm } from "@holdfast/proto/model/v1/lifecycle";
import { Violation } from "../rewind/snapshot.ts";
import { playCalmly, type CalmRun } from "../world/calm-run.ts";

const bucket = "data";
/** Enough objects for several steps of the controller. */
const expiringCount = 150;

/** Runs the scenario on a new cluster, and returns the guarantees that were broken. */
export function playLifecycle(seed: number): Promise<readonly string[]> {
  return playCalmly({ seed }, async (run) => {
    // A session would expire when the clocks jump.
    const device = await run.administrator.addDevice();
    const { entryId } = await device.call(async (_, files) => files.mkdir({ parent: { id: 0n }, name: bucket }));
    const names = ["kept", ...Array.from({ length: expiringCount }, (_, number) => `tmp-${number}`)];
    const files = names.map((name) => ({ parentId: entryId, name, content: run.random.bytes(8) }));
    await device.call((api) => api.putFiles({ files }));
    const rule = { id: "a", isEnabled: true, filterForm: LifecycleFilterForm.UNSPECIFIED, prefix: "tmp-", tags: [] };
    const configuration = { rules: [{ ...rule, expirationDays: 1 }], transitionMinimumSize: "" };
    await device.call((_, system) => system.bucket(bucket).setLifecycle(configuration));
    const expectCount = async (count: number, when: string): Promise<void> => {
      await run.sleep(3000);
      const { objects } = await device.call((_, system) => system.bucket(bucket).list());
      if (objects.length !== count) throw new Violation(`${when}, ${objects.length} files remain instead of ${count}`);
    };

    const strikes = cutPowerAfterSteps(run);
    await run.moveClocks(40 * dayMs);
    await expectCount(names.length, "after a jump of the clocks");
    await passHours(run, 22);
    await expectCount(names.length, "before the files are a day old");
    await passHours(run, 50);
    await expectCount(1, "after the files have expired");
    if (strikes.count < 3) throw new Error(`The scenario needs more changes of leader than ${strikes.count}.`);
  });
}

/** Lets time pass in steps that are short enough to count. */
async function passHours({ moveClocks, sleep }: CalmRun, hourCount: number): Promise<void> {
  for (let hour = 0; hour < hourCount; hour += 2) {
    await moveClocks(2 * hourMs);
    await sleep(1500);
  }
}

/** Cuts the leader's power after the controller's first batch, and after each batch that deletes files. */
function cutPowerAfterSteps({ world, cluster, random }: CalmRun): { readonly count: number } {
  const strikes = { count: 0, lastIndex: 0 };
  cluster.onApplied(({ index, actor, events }, name) => {
    const leader = cluster.masters.find((master) => master.name === name);
    const isStep = strikes.count === 0 || events.some(({ kind }) => kind === "entryTrashed");
    if (actor !== controllerActor("lifecycle") || !isStep || index <= strikes.lastIndex || leader === undefined) return;
    [strikes.lastIndex, strikes.count] = [index, strikes.count + 1];
    world.scheduler.schedule(random.between(0, 10), "cut the power", () => {
      leader.powerCut();
      world.scheduler.schedule(400, `restart ${name}`, () => leader.start());
    });
  });
  return strikes;
}
