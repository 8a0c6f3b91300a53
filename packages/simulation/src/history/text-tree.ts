/**
 * Takes apart the texts that were read of one key: into what was written, or the empty text of the beginning, and what
 * was appended to it.
 *
 * The texts make a tree. Each *node* stands for a text, its parent for the text before the last append; the roots are
 * the initial text and every written one.
 */
import { invariant } from '@quorate/core';

/** What was written, or appended to what was there. */
export interface Writing {
  readonly text: string;
  readonly isAppend: boolean;
}

/** The node of the initial text; also the number in place of a writing that made it. */
export const INITIAL = 0;
/** In place of a node: no order of the writings gives this text. */
export const NOBODYS = -1;
/** In place of the parent of a root. */
export const NO_PARENT = -1;

const AMBIGUOUS = -1;
/** At every place in a text, each length that a writing has is tried. */
const lengthsMax = 64;
/** Reads that agree need one node for each writing; more than this are left to a search, whose memory is bounded. */
const nodesMax = 2 ** 21;

/** A text that was taken apart, with the nodes of all its beginnings, by their lengths. */
interface Path {
  readonly text: string;
  readonly nodes: ReadonlyMap<number, number>;
}

export class TextTree {
  /** Parents have lower numbers than their children. */
  readonly parents: number[] = [NO_PARENT];
  /** The writing that came last in the text, counted from 1; {@link INITIAL} for the initial text. */
  readonly lastWritings: number[] = [INITIAL];
  readonly #writings: readonly Writing[];
  readonly #numbers: ReadonlyMap<string, number>;
  readonly #lengths: readonly number[];
  readonly #children = new Map<number, number>();
  readonly #nodes = new Map<string, number>();

  private constructor(writings: readonly Writing[], numbers: ReadonlyMap<string, number>) {
    this.#writings = writings;
    this.#numbers = numbers;
    this.#lengths = [...new Set(writings.map(({ text }) => text.length))];
  }

  /**
   * @param writings no two of the same text, and none empty
   * @returns undefined if one of the texts can be taken apart in two ways, or if that costs too much
   */
  static of(writings: readonly Writing[], texts: Iterable<string>): TextTree | undefined {
    const numbers = new Map(writings.map(({ text }, at) => [text, at + 1]));
    invariant(numbers.size === writings.length && !numbers.has(''), 'the texts tell the writings apart');
    const tree = new TextTree(writings, numbers);
    return tree.#lengths.length <= lengthsMax && tree.#add(texts) ? tree : undefined;
  }

  /** @param text one of those that the tree was made of */
  nodeOf(text: string): number {
    return this.#nodes.get(text) ?? NOBODYS;
  }

  /** @returns false as {@link of} returns undefined */
  #add(texts: Iterable<string>): boolean {
    // Longer texts come before their beginnings, which then need not be taken apart themselves.
    const descending = [...new Set(texts)].sort((a, b) => (a < b ? 1 : -1));
    let longer: Path = { text: '', nodes: new Map([[0, INITIAL]]) };
    for (const text of descending) {
      let node = longer.text.startsWith(text) ? longer.nodes.get(text.length) : undefined;
      if (node === undefined) {
        const parts = this.#takeApart(text);
        if (parts === AMBIGUOUS || this.parents.length > nodesMax) return false;
        if (parts === undefined) continue;
        longer = this.#grow(text, parts);
        node = longer.nodes.get(text.length) as number;
      }
      this.#nodes.set(text, node);
    }
    return true;
  }

  /** @returns the writings that make up the text, in order; undefined if none do */
  #takeApart(text: string): readonly number[] | typeof AMBIGUOUS | undefined {
    /** For each length, the writing that ends there if the text is taken apart up to there; 0 if it cannot be. */
    const endings = new Int32Array(text.length + 1);
    for (let begin = 0; begin < text.length; begin++) {
      if (begin > 0 && endings[begin] === 0) continue;
      for (const length of this.#lengths) {
        const end = begin + length;
        const number = end > text.length ? undefined : this.#numbers.get(text.slice(begin, end));
        if (number === undefined || (begin > 0 && !this.#writing(number).isAppend)) continue;
        endings[end] = endings[end] === 0 ? number : AMBIGUOUS;
      }
    }
    const parts: number[] = [];
    for (let end = text.length; end > 0; ) {
      const number = endings[end] as number;
      if (number === 0) return undefined;
      if (number === AMBIGUOUS) return AMBIGUOUS;
      parts.push(number);
      end -= this.#writing(number).text.length;
    }
    // Each writing takes effect once.
    return new Set(parts).size === parts.length ? parts.reverse() : undefined;
  }

  #grow(text: string, parts: readonly number[]): Path {
    const nodes = new Map([[0, INITIAL]]);
    let node = INITIAL;
    let length = 0;
    for (const number of parts) {
      const writing = this.#writing(number);
      node = this.#childOf(writing.isAppend ? node : NO_PARENT, number);
      length += writing.text.length;
      nodes.set(length, node);
    }
    return { text, nodes };
  }

  #childOf(parent: number, number: number): number {
    const edge = (parent + 1) * (this.#writings.length + 1) + number;
    const known = this.#children.get(edge);
    if (known !== undefined) return known;
    const node = this.parents.push(parent) - 1;
    this.lastWritings.push(number);
    this.#children.set(edge, node);
    return node;
  }

  #writing(number: number): Writing {
    return this.#writings[number - 1] as Writing;
  }
}
