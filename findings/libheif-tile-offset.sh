#!/usr/bin/env bash
# Guess: a HEIC image of 700 px in two tiles of 512 px, mirrored, has a `left_offset` of 324. The header calls it the
#        negative shift of the first tile, and 324 px of that tile lie outside the image.
# Seen:  libheif 1.23.2 reports 188, which is the part of the tile that lies inside the image.
# So:    tiles of rotated or mirrored photos land in the wrong place, unless you subtract the offset from the tile size.
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
npm install --silent --no-fund libheif-js@1.23.2
python3 -m venv python
python/bin/pip install --quiet pillow-heif==1.9.0
python/bin/python - <<'PYTHON'
import pillow_heif
from PIL import Image
pillow_heif.register_heif_opener()
exif = Image.Exif()
exif[274] = 2
Image.new("RGB", (700, 512), "red").save("mirrored.heic", tile_size=512, exif=exif.tobytes())
PYTHON
cat > read.cjs <<'JS'
const heif = require("libheif-js/wasm-bundle.js");
const bytes = require("node:fs").readFileSync("mirrored.heic");
const [error, result, source] = [16, 128, bytes.length].map((size) => heif._malloc(size));
const field = (index) => new DataView(heif.HEAPU8.buffer).getUint32(result + 4 * index, true);
const context = heif._heif_context_alloc();
heif.HEAPU8.set(bytes, source);
heif._heif_context_read_from_memory_without_copy(error, context, source, bytes.length, 0);
heif._heif_context_get_primary_image_handle(error, context, result);
heif._heif_image_handle_get_image_tiling(error, field(0), 1, result);
console.log(`${field(1)} tiles of ${field(3)} px, width ${field(5)}, left_offset ${field(8)}`);
JS
node read.cjs | tee seen
diff seen - <<<'2 tiles of 512 px, width 700, left_offset 188'
