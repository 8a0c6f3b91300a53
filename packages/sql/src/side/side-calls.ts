/** Starts the long calls of one replica in side threads, each on an image of the pages. */
import { platformOf } from '@quorate/cluster/platform/platform';
import { threadsMax } from '@quorate/cluster/platform/side-task';
import type { PageImage } from '@quorate/consensus/state/pages/page-image';
import type { SideHost } from '@quorate/consensus/state/pages/side-host';
import { compiledModule } from '../engine/binary.ts';
import type { PageRequest, SharedImage } from './thread-pages.ts';

export interface SideCall<Input, Piece> {
  readonly kind: keyof typeof threadsMax;
  readonly module: URL;
  readonly input: Input;
  /** It is closed when the call ends. */
  readonly image: PageImage;
  readonly signal: AbortSignal;
  take(piece: Piece): Promise<void> | void;
  /** Further input, for a task that asks for it. */
  next?(): Uint8Array;
  written?(number: number, page: Uint8Array): void;
}

/** Whether a call would start at once. */
export function hasFreeThread({ queue }: SideHost, kind: keyof typeof threadsMax): boolean {
  return [...queue].filter((one) => one.kind === kind).length < threadsMax[kind];
}

/** Rejects if the thread fails or is terminated. */
export async function callAside<Input, Piece>(
  { clock, queue }: SideHost,
  call: SideCall<Input, Piece>,
): Promise<void> {
  const { kind, image, signal, take } = call;
  const place = { kind, start: (): void => undefined };
  const advance = (): void => {
    for (const one of [...queue].filter((one) => one.kind === kind).slice(0, threadsMax[kind])) one.start();
  };
  const answer = (request: PageRequest | 'next'): Uint8Array | undefined => {
    if (request === 'next') return call.next?.();
    if ('first' in request) return image.pagesNow(request.first, request.count);
    for (const [number, page] of request.written) call.written?.(number, page);
    return undefined;
  };
  try {
    await new Promise<void>((resolve) => {
      place.start = resolve;
      signal.addEventListener('abort', place.start);
      queue.add(place);
      advance();
    });
    const { file, notInFile } = image.share();
    const input: Input & SharedImage = { ...call.input, notInFile, sqlite: compiledModule() };
    await platformOf(clock).runAside({ module: call.module.href, input, file, signal, answer, take });
  } finally {
    queue.delete(place);
    advance();
    void image.close();
  }
}
