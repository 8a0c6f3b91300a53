/** The member of the pool. It only computes, so nothing but the end of its thread can interrupt it. */
import { defineActor, methods, transfer } from 'quorate/core';
import { thumbnailOf } from '../photos/image.ts';

export default defineActor(() => ({
  receive: methods({ resize: (file: Buffer) => transfer(thumbnailOf(file)) }),
}));
