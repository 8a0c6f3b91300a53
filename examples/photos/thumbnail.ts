/** The task that makes a thumbnail. It runs in a thread beside one of the nodes. */

import { defineTask } from 'quorate/services';
import { isPng, thumbnailOf } from './image.ts';

export interface Upload {
  readonly id: string;
  readonly title: string;
  readonly path: string;
}

export interface Photo {
  readonly id: string;
  readonly title: string;
  readonly type: string;
  readonly likes: number;
}

export default defineTask<Upload, void>(async ({ id, title, path }, { readFile, put }) => {
  const bytes = await readFile(path);
  put(`thumbnails/${id}`, thumbnailOf(bytes));
  put(`photos/${id}`, {
    id,
    title,
    type: isPng(bytes) ? 'image/png' : 'image/jpeg',
    likes: 0,
  } satisfies Photo);
});
