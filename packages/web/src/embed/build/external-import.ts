/** An import that a build leaves to Node. Public declarations reach this file, so it must not import esbuild, which is optional. */

type ImportKind = 'entry-point' | 'import-statement' | 'require-call' | 'dynamic-import' | 'require-resolve';
type CssImportKind = 'import-rule' | 'composes-from' | 'url-token';

export interface ExternalImport {
  /** As the source has it, such as `quorate/services`. */
  readonly path: string;
  readonly kind: ImportKind | CssImportKind;
  /** The absolute path of the importing file's folder. */
  readonly from: string;
}
