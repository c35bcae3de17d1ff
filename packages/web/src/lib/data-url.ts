/** Encodes a blob as a `data:` URL. Unlike a `blob:` URL, it has no origin, and needs no request to be read. */
export function dataUrlOf(blob: Blob): Promise<string> {
  return new Promise((resolve, reject) => {
    const reader = new FileReader();
    reader.addEventListener("load", () => resolve(reader.result as string));
    reader.addEventListener("error", () => reject(reader.error ?? new Error("The data could not be read.")));
    reader.readAsDataURL(blob);
  });
}
