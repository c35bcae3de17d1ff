import { describe, expect, it } from "vitest";
import { LatencyMeter } from "./latency-meter.ts";

function meterAt(): { meter: LatencyMeter; advance: (ms: number) => void } {
  let nowMs = 123_456;
  const meter = new LatencyMeter({ monotonicMs: () => nowMs, wallMs: () => 0 });
  return { meter, advance: (ms) => void (nowMs += ms) };
}

describe("LatencyMeter", () => {
  it("reports zero without any requests", () => {
    expect(meterAt().meter.summary()).toEqual({
      writeP50Ms: 0,
      writeP95Ms: 0,
      readP50Ms: 0,
      readP95Ms: 0,
      p99Ms: 0,
      writeBytesPerSecond: 0,
      readBytesPerSecond: 0,
      busyShare: 0,
    });
  });

  it("computes the 99th percentile over both reads and writes", () => {
    const { meter } = meterAt();
    for (let count = 0; count < 99; count++) meter.noteRead(1);
    meter.noteWrite(500);
    expect(meter.summary().p99Ms).toBeLessThan(2);
    meter.noteWrite(500);
    expect(meter.summary().p99Ms).toBeGreaterThan(499);
  });

  it("counts overlapping disk operations once, including those still running", async () => {
    const { meter, advance } = meterAt();
    advance(44);
    await meter.whileBusy(() => meter.whileBusy(async () => advance(950)));
    advance(1100);
    void meter.whileBusy(() => new Promise(() => undefined));
    advance(950);
    expect(meter.summary().busyShare).toBe(1900 / 9500);
  });

  it("computes the median and 95th percentile to bucket precision across several seconds", () => {
    const { meter, advance } = meterAt();
    for (let index = 0; index < 100; index++) {
      meter.noteWrite(index < 90 ? 2 : 400);
      meter.noteRead(0.4);
      advance(50);
    }
    const { writeP50Ms, writeP95Ms, readP50Ms, readP95Ms } = meter.summary();
    expect(writeP50Ms).toBeGreaterThanOrEqual(2);
    expect(writeP50Ms).toBeLessThan(2.4);
    expect(writeP95Ms).toBeGreaterThanOrEqual(400);
    expect(writeP95Ms).toBeLessThan(470);
    expect(readP50Ms).toBe(readP95Ms);
  });

  it("reports a steady rate accurately at any point within a second", () => {
    const { meter, advance } = meterAt();
    advance(44);
    for (let step = 0; step < 120; step++) {
      meter.addReadBytes(100);
      advance(100);
      if (step >= 100) expect(meter.summary().readBytesPerSecond).toBe(1000);
    }
  });

  it("forgets measurements after ten seconds, even without new requests", () => {
    const { meter, advance } = meterAt();
    meter.noteWrite(50);
    meter.addWrittenBytes(1000);
    meter.addReadBytes(500);
    advance(8000);
    expect(meter.summary()).toMatchObject({ writeBytesPerSecond: 106, readBytesPerSecond: 53 });
    advance(3000);
    expect(meter.summary()).toMatchObject({ writeP50Ms: 0, writeBytesPerSecond: 0, readBytesPerSecond: 0 });
  });

  it("accepts any duration", () => {
    const { meter } = meterAt();
    for (const durationMs of [0, -1, 1e12]) meter.noteRead(durationMs);
    expect(meter.summary().readP50Ms).toBeGreaterThan(0);
    expect(Number.isFinite(meter.summary().readP95Ms)).toBe(true);
  });
});
