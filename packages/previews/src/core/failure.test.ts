import { expect, test } from "vitest";
import { reasonOf } from "./failure.ts";

test.each([
  ["locked", "Password required or incorrect password"],
  ["locked", "Unsupported security scheme"],
  ["tooLarge", "Input image exceeds pixel limit"],
  ["tooMuchMemory", "Array buffer allocation failed"],
  ["damaged", "File not in PDF format or corrupted"],
  ["damaged", "Input buffer has corrupt header: VipsJpeg: premature end of JPEG image"],
  // Sharp says "corrupt header" about every file that it cannot open.
  ["unknown", "Input buffer has corrupt header: VipsJpeg: Unsupported JPEG data precision 12"],
  ["unknown", "Input buffer has corrupt header: tiff2vips: samples_per_pixel not a whole number of bytes"],
  ["unknown", "Input buffer contains unsupported image format"],
  ["unknown", "Cannot read properties of undefined"],
])("%s: %s", (reason, message) => {
  expect(reasonOf(message)).toBe(reason);
});
