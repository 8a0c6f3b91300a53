/** The check of a list of nodes among which keys or requests are spread. */
import { checkName, invalid } from '../format/limits.ts';

/** @throws CodedError `ERR_OPTION_INVALID` */
export function checkNodes(nodes: readonly string[], countMin: 0 | 1): void {
  if (!Array.isArray(nodes) || nodes.length < countMin)
    throw invalid('nodes', nodes, countMin === 0 ? 'an array of names' : 'an array of at least one name');
  const seen = new Set<string>();
  for (const node of nodes) {
    checkName('nodes', node);
    if (seen.has(node))
      throw invalid(
        'nodes',
        node,
        'distinct names',
        `the node ${JSON.stringify(node)} is listed more than once`,
      );
    seen.add(node);
  }
}
