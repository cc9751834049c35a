// Prints what a program may rely on in the package whose sources are in the given folder, one fact per line, for
// tools/lint-released.sh.

import { basename, join, resolve } from 'node:path';
import ts from 'typescript';

const sources = resolve(process.argv[2] ?? '');
const entries = ['index.ts', 'opentelemetry.ts', 'testing.ts'].map((file) => join(sources, file));
const program = ts.createProgram(entries, {
  strict: true,
  target: ts.ScriptTarget.ES2023,
  module: ts.ModuleKind.Preserve,
});
const checker = program.getTypeChecker();
const exported = new Map(
  entries.flatMap((entry) => {
    const file = program.getSourceFile(entry);
    const module = file && checker.getSymbolAtLocation(file);
    if (!module) throw new Error(`${entry} is not a module.`);
    const prefix = entry === entries[0] ? '' : `${basename(entry, '.ts')}/`;
    return checker.getExportsOfModule(module).map((symbol) => {
      const target = symbol.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(symbol) : symbol;
      return /** @type {const} */ ([target, prefix + symbol.name]);
    });
  }),
);

/** @param {ts.Node | undefined} node */
const isOwn = (node) => node?.getSourceFile().fileName.startsWith(sources) ?? false;

/** @param {ts.Declaration | undefined} node */
function isPublic(node) {
  if (!node || !isOwn(node) || ts.getCombinedModifierFlags(node) & ts.ModifierFlags.Private) return false;
  return !ts.getJSDocTags(node).some((tag) => tag.tagName.text === 'internal');
}

/**
 * Describes a type where it is used. An exported one is described only under its own name.
 *
 * @param {string} path
 * @param {ts.Type} type
 * @param {ts.Type[]} outer the types that contain this one
 */
function describeUse(path, type, outer) {
  const name = exported.get(checker.getNonNullableType(type).aliasSymbol ?? type.symbol);
  if (name) console.log(`${path} is ${name}`);
  else if (!outer.includes(type)) describe(path, type, outer);
}

/** @type {typeof describeUse} */
function describe(path, type, outer) {
  const within = [...outer, type];
  if (type.isStringLiteral()) {
    console.log(`${path} may be ${type.value}`);
  } else if (type.flags & ts.TypeFlags.Instantiable) {
    // A conditional or generic type is described by what it can be.
    const constraint = checker.getBaseConstraintOfType(type);
    if (constraint) describeUse(path, constraint, within);
  } else if (type.isUnion()) {
    for (const part of type.types) describeUse(path, part, within);
  } else if (type.isIntersection() || isOwn(type.symbol?.declarations?.[0])) {
    describeMembers(path, type, within);
  } else if (type.flags & ts.TypeFlags.Object) {
    // A library's type, such as a promise, an array or a Partial, can still contain the package's own.
    describeMembers(path, type, within);
    if (checker.isTupleType(type)) return;
    for (const argument of checker.getTypeArguments(/** @type {ts.TypeReference} */ (type))) {
      describeUse(`${path}<>`, argument, within);
    }
  }
}

/** @type {typeof describeUse} */
function describeMembers(path, type, outer) {
  for (const property of checker.getPropertiesOfType(type)) {
    if (property.flags & ts.SymbolFlags.Prototype) continue;
    // The keys of a Record and the elements of a tuple have no declaration.
    const declaration = property.declarations?.[0];
    if (property.name.startsWith('#') || (declaration && !isPublic(declaration))) continue;
    const member = `${path}.${property.name.replace(/^__(@\w+)@\d+$/, '$1')}`;
    console.log(member);
    if (property.flags & ts.SymbolFlags.Optional) console.log(`${member} optional`);
    describeUse(member, checker.getTypeOfSymbol(property), outer);
  }
  for (const signature of [...type.getCallSignatures(), ...type.getConstructSignatures()]) {
    if (!isPublic(signature.declaration)) continue;
    console.log(`${path}()`);
    signature.parameters.forEach((parameter, position) => {
      const place = `${path}(${position})`;
      const declaration = parameter.valueDeclaration;
      console.log(place);
      if (declaration && ts.isParameter(declaration) && checker.isOptionalParameter(declaration)) {
        console.log(`${place} optional`);
      }
      describeUse(place, checker.getTypeOfSymbol(parameter), outer);
    });
    if (signature.declaration?.kind !== ts.SyntaxKind.Constructor)
      describeUse(`${path}()`, signature.getReturnType(), outer);
  }
}

for (const [symbol, name] of exported) {
  console.log(name);
  if (symbol.flags & ts.SymbolFlags.Type) {
    const type = checker.getDeclaredTypeOfSymbol(symbol);
    for (const base of type.getBaseTypes() ?? [])
      if (symbol.flags & ts.SymbolFlags.Class) console.log(`${name} extends ${base.symbol.name}`);
    describe(name, type, []);
  }
  if (symbol.flags & ts.SymbolFlags.Value) describe(`value ${name}`, checker.getTypeOfSymbol(symbol), []);
}
for (const file of program.getSourceFiles().filter(isOwn)) {
  for (const [, name] of file.text.matchAll(/process\.env\.(GQ_\w+)/g)) console.log(`environment ${name}`);
}
