#!/usr/bin/env bash
# Guess: sharp draws an SVG logo as a browser does, including an embedded WebP image and a colour in a CSS variable.
# Seen:  sharp 0.35.6 draws an embedded PNG, but leaves an embedded WebP transparent, although it reads WebP files. A shape whose
#        colour is in a CSS variable becomes black. Neither case causes an error.
# So:    a successful conversion does not mean that the image is complete. Holdfast refuses a logo that comes out blank.
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
npm install --silent --no-fund sharp@0.35.6

cat > draw.mjs <<'JS'
import sharp from "sharp";
const red = sharp({ create: { width: 10, height: 10, channels: 3, background: "red" } });
const image = async (format) => {
  const bytes = await red.clone().toFormat(format, { lossless: true }).toBuffer();
  return `<image width="10" height="10" href="data:image/${format};base64,${bytes.toString("base64")}"/>`;
};
const shape = (style) => `<style>${style}</style><rect width="10" height="10"/>`;
const drawings = {
  png: await image("png"),
  webp: await image("webp"),
  colour: shape("rect { fill: red }"),
  variable: shape(":root { --brand: red } rect { fill: var(--brand) }"),
};
for (const [name, content] of Object.entries(drawings)) {
  const svg = Buffer.from(`<svg xmlns="http://www.w3.org/2000/svg" width="10" height="10">${content}</svg>`);
  console.log(name, ...(await sharp(svg).extract({ left: 5, top: 5, width: 1, height: 1 }).raw().toBuffer()));
}
JS
node draw.mjs | tee seen
diff seen - <<'SEEN'
png 255 0 0 255
webp 0 0 0 0
colour 255 0 0 255
variable 0 0 0 255
SEEN
