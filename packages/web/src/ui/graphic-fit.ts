/** Samples an image, and fits it inside its tile if it has transparent areas or four white corners. */
export function fitIfGraphic(image: HTMLImageElement): void {
  const context = new OffscreenCanvas(32, 32).getContext("2d", { willReadFrequently: true });
  if (context === null) return;
  context.drawImage(image, 0, 0, 32, 32);
  const { data } = context.getImageData(0, 0, 32, 32);
  const isWhite = (pixel: number) => data.subarray(4 * pixel, 4 * pixel + 4).every((value) => value > 240);
  if (data.some((value, at) => at % 4 === 3 && value < 240)) image.dataset["fit"] = "whole";
  else if ([0, 31, 992, 1023].every(isWhite)) image.dataset["fit"] = "white";
}
