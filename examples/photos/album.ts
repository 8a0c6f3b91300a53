/** The photos are files, a job makes the thumbnail of each, and the likes are keys. */
import { randomUUID } from 'node:crypto';
import type { Readable } from 'node:stream';
import { hasCode } from 'quorate/core';
import { type Files, type Jobs, type Kv, taskUrl } from 'quorate/services';
import type { Photo, Upload } from './thumbnail.ts';

const thumbnailTask = taskUrl('./thumbnail.js', import.meta.url);
const newest = { reverse: true, limit: 100, timeoutMs: 5_000 };

export class Album {
  readonly #kv: Kv;
  readonly #files: Files;
  readonly #jobs: Jobs;

  constructor(kv: Kv, files: Files, jobs: Jobs) {
    this.#kv = kv;
    this.#files = files;
    this.#jobs = jobs;
  }

  /** The photo is listed together with its thumbnail: the task puts both keys in one command. */
  async add(title: string, image: Readable): Promise<string> {
    const id = `${Date.now()}-${randomUUID().slice(0, 8)}`;
    const upload: Upload = { id, title, path: `/photos/${id}` };
    await this.#files.writeFile(upload.path, image);
    try {
      await this.#jobs.run(thumbnailTask, upload, { retries: 1 });
    } catch (error) {
      if (hasCode(error, 'ERR_TASK_FAILED')) await this.#files.rm(upload.path);
      throw error;
    }
    return id;
  }

  async list(): Promise<Photo[]> {
    const photos: Photo[] = [];
    for await (const { value } of this.#kv.list<Photo>('photos/', newest)) photos.push(value);
    return photos;
  }

  /** Each visitor counts once, however many like the photo at the same time. */
  like(id: string, visitor: string): Promise<Photo | undefined> {
    return this.#kv.transact(async (t) => {
      const photo = (await t.get<Photo>(`photos/${id}`))?.value;
      if (photo === undefined || (await t.get(`likes/${id}/${visitor}`)) !== undefined) return photo;
      const liked = { ...photo, likes: photo.likes + 1 };
      t.put(`likes/${id}/${visitor}`, true);
      t.put(`photos/${id}`, liked);
      return liked;
    });
  }

  async thumbnail(id: string): Promise<Uint8Array | undefined> {
    return (await this.#kv.get<Uint8Array>(`thumbnails/${id}`))?.value;
  }

  async original(id: string): Promise<{ type: string; stream: Readable } | undefined> {
    const photo = (await this.#kv.get<Photo>(`photos/${id}`))?.value;
    return photo && { type: photo.type, stream: this.#files.createReadStream(`/photos/${id}`) };
  }
}
