/** Real work for the pools. It imports neither library, so that a thread of one does not load the other. */
import { createHash } from 'node:crypto';
import { gzipSync } from 'node:zlib';

export const gzip = (bytes: Uint8Array): Uint8Array => gzipSync(bytes);

export const sha256 = (bytes: Uint8Array): Uint8Array => createHash('sha256').update(bytes).digest();

export function json(bytes: Uint8Array): Uint8Array {
  const records: { readonly score: number }[] = JSON.parse(new TextDecoder().decode(bytes));
  return Buffer.from(JSON.stringify(records.filter(({ score }) => score < 10)));
}

/** Turns RGBA pixels gray, in place. A gray image stays as it is. */
export function image(pixels: Uint8Array): Uint8Array {
  for (let at = 0; at < pixels.length; at += 4) {
    const gray =
      77 * (pixels[at] as number) + 150 * (pixels[at + 1] as number) + 29 * (pixels[at + 2] as number);
    pixels[at] = pixels[at + 1] = pixels[at + 2] = gray >> 8;
  }
  return pixels;
}

export const works = { gzip, sha256, json, image };
