/** Compares the current shapes with the lines of `test/repository/released-formats.txt`, in which comments begin with `#`. */

/**
 * @param {readonly string[]} released
 * @param {readonly string[]} shapes
 * @returns {string[]} a paragraph for each released shape that has changed, or has gained a second form
 */
export function problemsOf(released, shapes) {
  const added = shapes.filter((shape) => !released.includes(shape));
  return released.filter(isShape).flatMap((line) => {
    const kind = kindOf(line);
    const successors = added.filter((shape) => kind !== undefined && kindOf(shape) === kind);
    if (!shapes.includes(line)) {
      const ofFormat = added.filter((shape) => shape.split(' ')[0] === line.split(' ')[0]);
      const now = successors.length > 0 ? successors : ofFormat;
      return [
        ['This released shape has changed:', line, ...now.map((one) => `It is now:\n${one}`)].join('\n'),
      ];
    }
    return successors.map((one) => `This released shape:\n${line}\nhas gained a second form:\n${one}`);
  });
}

/**
 * The lines to record for a release. Each comment stays above its shape.
 * @param {readonly string[]} released
 * @param {readonly string[]} shapes
 */
export function withShapes(released, shapes) {
  return shapes.flatMap((shape) => {
    const end = released.indexOf(shape);
    if (end === -1) return [shape];
    const start = released.slice(0, end).findLastIndex(isShape) + 1;
    return released.slice(start, end + 1);
  });
}

/** @param {string} line */
function isShape(line) {
  return /^\w/.test(line);
}

/**
 * The format and the constant by which a reader tells this shape from the others, if there is one. An earlier release takes
 * every shape with that constant for the one that it knows.
 * @param {string} line
 */
function kindOf(line) {
  const [, format, shape = ''] = /^(\S+(?: \w+:)?) (.*)$/.exec(line) ?? [];
  const first = /^\[(\d+|"[^"]*")[,\]]/.exec(shape)?.[1];
  let outermost = shape.slice(1, -1);
  for (let before; before !== outermost; ) {
    before = outermost;
    outermost = outermost.replace(/\{[^{}]*\}/g, '');
  }
  const constant = first ?? /\b(?:type|kind|op): (\d+|"[^"]*")(?=,| $)/.exec(outermost)?.[1];
  return constant === undefined ? undefined : `${format} ${constant}`;
}
