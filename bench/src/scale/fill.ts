import { fillStore, openForFilling, type ScaleSize } from "@holdfast/master/testing/scale";

export interface FillRequest {
  readonly projections: string;
  readonly size: ScaleSize;
}

// A separate process, because filling needs different heap settings than measuring.
process.once("disconnect", () => process.exit());
process.once("message", (order: FillRequest) => {
  void fill(order).then((filled) => process.send?.(filled));
});

async function fill({ projections, size }: FillRequest): ReturnType<typeof fillStore> {
  const store = await openForFilling(projections, { writeBufferSizeBytes: 64 << 20 });
  const filled = await fillStore(store, size);
  await store.close();
  return filled;
}
