/**
 * Prints the shapes of formats from their declarations. A line shows structure only, so renaming or moving a type changes
 * nothing, and a new command, message or table is a new line.
 *
 * @import * as TS from '../node_modules/@microsoft/api-extractor/node_modules/typescript/lib/typescript.js'
 * @typedef {readonly [name: string, file: string, declaration: string]} Format
 */
import { createRequire } from 'node:module';
import { join } from 'node:path';

// TypeScript 7 has no such API, but API Extractor brings an earlier compiler.
const extractor = createRequire(import.meta.url).resolve('@microsoft/api-extractor');
/** @type {typeof TS} */
const ts = createRequire(extractor)('typescript');

/**
 * @param {string} folder to which the files are relative
 * @param {readonly Format[]} formats
 * @param {string} versionsFile declares `callVersions`
 * @returns {string[]}
 */
export function currentShapes(folder, formats, versionsFile) {
  const paths = [versionsFile, ...formats.map(([, file]) => file)].map((file) => join(folder, file));
  const program = ts.createProgram(paths, {
    module: ts.ModuleKind.NodeNext,
    lib: ['lib.esnext.d.ts'],
    customConditions: ['quorate-source'],
    allowImportingTsExtensions: true,
    noEmit: true,
    strict: true,
    exactOptionalPropertyTypes: true,
    types: ['node'],
    typeRoots: [join(folder, '../node_modules/@types')],
  });
  const printer = new ShapePrinter(program);

  /** @param {Format} format */
  function declarationOf([name, file, declared]) {
    const statements = program.getSourceFile(join(folder, file))?.statements ?? [];
    const found = statements.flatMap(declarationsIn).find((one) => one.name?.getText() === declared);
    if (found !== undefined) return found;
    throw new Error(`${file} does not declare ${declared}: correct the row ${name} in build/formats.js`);
  }

  return [
    ...formats.flatMap((format) =>
      [...new Set(printer.shapesOf(declarationOf(format)))].map((shape) => `${format[0]} ${shape}`).sort(),
    ),
    ...printer.versionLines(declarationOf(['services.version', versionsFile, 'callVersions'])),
  ];
}

/**
 * @param {TS.Statement} statement
 * @returns {readonly TS.NamedDeclaration[]}
 */
function declarationsIn(statement) {
  if (ts.isVariableStatement(statement)) return statement.declarationList.declarations;
  if (ts.isClassDeclaration(statement)) return statement.members;
  return ts.isTypeAliasDeclaration(statement) || ts.isInterfaceDeclaration(statement) ? [statement] : [];
}

class ShapePrinter {
  #checker;

  /** @param {TS.Program} program */
  constructor(program) {
    this.#checker = program.getTypeChecker();
  }

  /** @param {TS.NamedDeclaration} declaration */
  shapesOf(declaration) {
    if (ts.isMethodDeclaration(declaration)) return this.#tablesIn(declaration);
    const type = this.#checker.getTypeAtLocation(declaration);
    // A schema is a function that returns the value which it has checked.
    return this.#membersOf(type.getCallSignatures()[0]?.getReturnType() ?? type);
  }

  /**
   * One line for each version of the services, with its commands and queries, so that a released version cannot grow.
   * @param {TS.NamedDeclaration} declaration
   */
  versionLines(declaration) {
    const table = /** @type {TS.VariableDeclaration} */ (declaration).initializer;
    /** @type {Map<string, string[]>} */
    const byVersion = new Map();
    for (const property of /** @type {TS.ObjectLiteralExpression} */ (table).properties) {
      const { name, initializer } = /** @type {TS.PropertyAssignment} */ (property);
      const call = ts.isComputedPropertyName(name) ? this.#valueOf(name.expression) : name.getText();
      const version = this.#valueOf(initializer);
      byVersion.set(version, [...(byVersion.get(version) ?? []), call]);
    }
    return Array.from(
      byVersion,
      ([version, calls]) => `services.version ${version}: ${calls.sort().join(' ')}`,
    );
  }

  /** @param {TS.Expression} constant */
  #valueOf(constant) {
    return this.#checker.typeToString(this.#checker.getTypeAtLocation(constant));
  }

  /**
   * A snapshot is restored by an object that has a function for each table, whose parameter is a row.
   * @param {TS.Node} node
   * @returns {string[]}
   */
  #tablesIn(node) {
    if (!ts.isObjectLiteralExpression(node))
      return node.getChildren().flatMap((child) => this.#tablesIn(child));
    return node.properties.flatMap((table) => {
      if (ts.isSpreadAssignment(table)) return [];
      const row = this.#checker.getTypeAtLocation(table).getCallSignatures()[0]?.parameters[0];
      const shapes = row === undefined ? [] : this.#membersOf(this.#checker.getTypeOfSymbol(row));
      return shapes.map((shape) => `${table.name.getText()}: ${shape}`);
    });
  }

  /** @param {TS.Type} type */
  #membersOf(type) {
    const members = type.isUnion() ? type.types : [type];
    // A command inside another one has its own line.
    return members.map((member) =>
      this.#shapeOf(
        member,
        members.filter((other) => other !== member && other.flags & ts.TypeFlags.Object),
      ),
    );
  }

  /**
   * @param {TS.Type} type
   * @param {readonly TS.Type[]} open the types that contain this one, because a stored value can contain itself
   * @param {boolean} isOptional whether a `?` already says that it may be undefined
   * @returns {string}
   */
  #shapeOf(type, open, isOptional = false) {
    if (open.includes(type)) return '…';
    const checker = this.#checker;
    /** @type {(other: TS.Type, isOptional?: boolean) => string} */
    const inner = (other, isOptional) => this.#shapeOf(other, [...open, type], isOptional);
    if (type.isUnion()) {
      const members = type.types.filter(({ flags }) => !(isOptional && flags & ts.TypeFlags.Undefined));
      return [...new Set(members.map((member) => inner(member)))].sort().join(' | ');
    }
    // A branded number or string is stored without its brand.
    const plain = type.isIntersection() && type.types.find((part) => !(part.flags & ts.TypeFlags.Object));
    if (plain) return inner(plain);
    if (!(type.flags & (ts.TypeFlags.Object | ts.TypeFlags.Intersection))) return checker.typeToString(type);

    const reference = /** @type {TS.TupleTypeReference} */ (type);
    if (checker.isTupleType(type)) {
      const positions = checker.getTypeArguments(reference).map((position, at) => {
        const flags = reference.target.elementFlags[at] ?? 0;
        if (flags & ts.ElementFlags.Optional) return `${inner(position, true)}?`;
        return flags & ts.ElementFlags.Variable ? `${inner(position)}...` : inner(position);
      });
      return `[${positions.join(', ')}]`;
    }
    const source = type.getSymbol()?.declarations?.[0]?.getSourceFile();
    // A class of the language or of Node, such as `URL`, has members that change with their declarations.
    if (source?.fileName.match(/\/node_modules\/(?!@quorate\/)/) && type.symbol.name !== '__type') {
      const name = type.symbol.name.replace('Readonly', '');
      if (!['Array', 'Map', 'Set'].includes(name)) return name;
      const items = checker.getTypeArguments(reference).map((item) => inner(item));
      return name === 'Array' ? `(${items[0]})[]` : `${name}<${items.join(', ')}>`;
    }
    const fields = checker.getPropertiesOfType(type).map((field) => {
      const mark = field.flags & ts.SymbolFlags.Optional ? '?' : '';
      return `${field.name}${mark}: ${inner(checker.getTypeOfSymbol(field), mark !== '')}`;
    });
    const entries = checker.getIndexInfosOfType(type).map((entry) => `*: ${inner(entry.type)}`);
    return `{ ${[...fields.sort(), ...entries].join(', ')} }`;
  }
}
