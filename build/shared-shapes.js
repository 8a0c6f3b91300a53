/**
 * Works around a slow path of Node 20. There, a literal that begins with a spread and adds a property, such as
 * `{ ...options, replica }`, gives each of its objects a new hidden class. That takes several times as long, and every
 * function that reads such objects becomes megamorphic, or is deoptimized by the next one.
 *
 * V8 treats only the first spread of a literal in this way, so an empty spread before it avoids the path.
 */
import { Visitor } from 'rolldown/utils';

/**
 * It moves no line, which keeps the source map valid.
 * @type {import('rolldown').Plugin}
 */
export const sharedShapes = {
  name: 'shared-shapes',
  renderChunk(code) {
    /** @type {number[]} */
    const starts = [0];
    new Visitor({
      ObjectExpression({ properties: [first, second] }) {
        if (first?.type === 'SpreadElement' && second !== undefined) starts.push(first.start);
      },
    }).visit(this.parse(code));
    return {
      code: starts.map((start, at) => code.slice(start, starts[at + 1])).join('...null, '),
      map: null,
    };
  },
};
