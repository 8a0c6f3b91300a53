/** Decodes and shrinks images, in plain JavaScript. */
import jpeg from 'jpeg-js';
import { PNG } from 'pngjs';

/** Four bytes for each pixel. */
interface Image {
  readonly width: number;
  readonly height: number;
  readonly data: Uint8Array;
}

const sideMax = 400;
const megapixelsMax = 50;

export const isPng = (bytes: Buffer): boolean => bytes.toString('latin1', 1, 4) === 'PNG';

/** Turns a JPEG or PNG file into a small JPEG file. */
export function thumbnailOf(bytes: Buffer): Buffer {
  if (!isPng(bytes) && bytes[0] !== 0xff) throw new Error('it is neither a JPEG nor a PNG image');
  const image = isPng(bytes) ? decodePng(bytes) : jpeg.decode(bytes, { maxResolutionInMP: megapixelsMax });
  return jpeg.encode(shrink(image), 85).data;
}

/** A small file may claim any size, so the header is checked first. */
function decodePng(bytes: Buffer): Image {
  if (bytes.readUInt32BE(16) * bytes.readUInt32BE(20) > megapixelsMax * 1e6)
    throw new Error(`the image has more than ${megapixelsMax} megapixels`);
  return onWhite(PNG.sync.read(bytes));
}

/** A JPEG has no transparency, and transparent pixels are mostly stored as black. */
function onWhite(image: Image): Image {
  const { data } = image;
  for (let at = 0; at < data.length; at += 4) {
    const opacity = (data[at + 3] ?? 255) / 255;
    for (let color = at; color < at + 3; color++) data[color] = 255 - (255 - (data[color] ?? 0)) * opacity;
  }
  return image;
}

/** Each pixel becomes the average of a square. */
function shrink(image: Image): Image {
  const step = Math.ceil(Math.max(image.width, image.height) / sideMax);
  const [width, height] = [Math.ceil(image.width / step), Math.ceil(image.height / step)];
  const sums = new Uint32Array(4 * width * height);
  const counts = new Uint32Array(sums.length);
  for (let y = 0; y < image.height; y++) {
    for (let x = 0; x < 4 * image.width; x++) {
      const to = 4 * (Math.floor(y / step) * width + Math.floor(x / 4 / step)) + (x % 4);
      sums[to] = (sums[to] ?? 0) + (image.data[4 * y * image.width + x] ?? 0);
      counts[to] = (counts[to] ?? 0) + 1;
    }
  }
  return { width, height, data: Uint8Array.from(sums, (sum, at) => sum / (counts[at] ?? 1)) };
}
