// Prints the incompatible changes between two folders of the TypeScript library, for library_api.
// Usage: node typescript_api.mjs COMPILER OLD NEW
//
// A program both builds and reads values of an exported type, so under `strict` such a type may
// neither widen nor narrow. A parameter may widen, and a result may narrow. Additions pass: a new
// export, method or optional member, and a new string in a union of strings.
//
// Plain assignability would refuse the last of these, in every type that contains the union. So
// this walks both types, and asks the compiler about their leaves.
import { createRequire } from "node:module";
import { resolve } from "node:path";

const [compiler, ...folders] = process.argv.slice(2).map((path) => resolve(path));
const ts = createRequire(import.meta.url)(compiler);
const roots = folders.map((folder) => `${folder}/dist/index.d.ts`);
const program = ts.createProgram(roots, {
  strict: true,
  target: ts.ScriptTarget.ES2022,
  module: ts.ModuleKind.NodeNext,
  types: [],
  skipDefaultLibCheck: true,
});
const checker = program.getTypeChecker();
for (const { file, messageText } of ts.getPreEmitDiagnostics(program)) {
  throw new Error(`${file?.fileName}: ${ts.flattenDiagnosticMessageText(messageText, "\n")}`);
}

const [oldExports, newExports] = roots.map((root) => {
  const module = checker.getSymbolAtLocation(program.getSourceFile(root));
  const target = (one) => (one.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(one) : one);
  return new Map(checker.getExportsOfModule(module).map((one) => [one.name, target(one)]));
});

// `use` says what a program does with a value: it reads it, passes it to the library, or both.
const READS = 1, PASSES = 2, BOTH = READS | PASSES;
const reversed = (use) => (use === BOTH ? BOTH : BOTH - use);
const text = (type) => checker.typeToString(type, undefined, ts.TypeFormatFlags.InTypeAlias);
const members = (type) => (type.isUnion() ? type.types : [type]);
const isObject = (type) => type.flags & ts.TypeFlags.Object || type.isIntersection();
const isOptional = (symbol) => Boolean(symbol.flags & ts.SymbolFlags.Optional);
const properties = (type) => new Map(
  type.getProperties().filter(({ name }) => !name.startsWith("#")).map((one) => [one.name, one]),
);
const underWay = [];

function changes(path, old, now, use, isExport = false) {
  if (old === now || underWay.some(([one, other]) => one === old && other === now)) return [];
  underWay.push([old, now]);
  const found = [...compare(path, old, now, use, isExport)];
  underWay.pop();
  return found;
}

function* compare(path, old, now, use, isExport) {
  const changed = `${path}: changed from ${text(old)} to ${text(now)}`;
  const [oldSymbol, newSymbol] = [old, now].map((type) => type.aliasSymbol ?? type.symbol);
  const isNamed = oldSymbol && !isExport && oldExports.get(oldSymbol.name) === oldSymbol;
  // An exported type is reported once, under its own name. Array and Promise are shared.
  if (isNamed ? newExports.get(oldSymbol.name) === newSymbol : isBuiltIn(old, now)) {
    const [before, after] = [old, now].map(typeArguments);
    for (const [index, one] of before.entries()) yield* changes(path, one, after[index], use);
  } else if (old.isTypeParameter() && now.isTypeParameter()) {
    // Its declaration is compared, in `compareTypeParameters`.
  } else if (isObject(old) && isObject(now)) {
    yield* compareObjects(path, old, now, use);
  } else if (old.flags & now.flags & ts.TypeFlags.Conditional) {
    if (text(old) !== text(now)) yield changed;
  } else {
    yield* compareUnions(path, old, now, use, changed);
  }
}

const isBuiltIn = (old, now) => isObject(old) && old.target && old.target === now.target;
const typeArguments = (type) =>
  type.aliasTypeArguments ?? (type.target ? checker.getTypeArguments(type) : []);

function* compareUnions(path, old, now, use, changed) {
  const isComplex = (type) => isObject(type) || type.flags & ts.TypeFlags.Instantiable;
  let [before, after] = [old, now].map((type) => members(type).filter(isComplex));
  if (old.isUnion() || now.isUnion()) {
    const isSame = (one, other) => changes(path, one, other, use).length === 0;
    [before, after] = [
      before.filter((one) => !after.some((other) => isSame(one, other))),
      after.filter((other) => !before.some((one) => isSame(one, other))),
    ];
    if (before.length === 1 && after.length === 1) {
      yield* changes(path, before.pop(), after.pop(), use);
    }
  }
  const outside = (type, other, unmatched) => members(type).filter((one) =>
    (!isComplex(one) || unmatched.includes(one)) && !checker.isTypeAssignableTo(one, other));
  const hasStrings = members(old).some((one) => one.isStringLiteral());
  const lost = outside(old, now, before);
  const gained = outside(now, old, after).filter((one) => !(hasStrings && one.isStringLiteral()));
  if (use & PASSES && lost.length) yield `${changed}, without ${lost.map(text).join(", ")}`;
  else if (use & READS && gained.length) yield changed;
}

function* compareObjects(path, old, now, use) {
  const [before, after] = [old, now].map(properties);
  for (const [name, one] of before) {
    const other = after.get(name), place = `${path}.${name}`;
    if (!other) yield `${place}: removed`;
    else if (isOptional(one) !== isOptional(other) && use & (isOptional(one) ? PASSES : READS)) {
      yield `${place}: became ${isOptional(one) ? "required" : "optional"}`;
    } else yield* changes(place, checker.getTypeOfSymbol(one), checker.getTypeOfSymbol(other), use);
  }
  for (const [name, one] of after) {
    if (use & PASSES && !before.has(name) && !isOptional(one)) {
      yield `${path}.${name}: is new and required`;
    }
  }
  for (const { keyType, type } of checker.getIndexInfosOfType(old)) {
    const other = checker.getIndexInfosOfType(now).find((one) => one.keyType === keyType);
    yield* other ? changes(`${path}[]`, type, other.type, use) : [`${path}[]: removed`];
  }
  for (const kind of [ts.SignatureKind.Call, ts.SignatureKind.Construct]) {
    for (const one of checker.getSignaturesOfType(old, kind)) {
      const overloads = checker.getSignaturesOfType(now, kind);
      const found = overloads.map((other) => [...compareSignatures(path, one, other, use)]);
      if (found.every((some) => some.length)) yield* found[0] ?? [`${path}: can't be called`];
    }
  }
}

function* compareSignatures(path, old, now, use) {
  yield* compareTypeParameters(path, old.typeParameters, now.typeParameters);
  // The library calls a function that a program passes, and may give it more arguments.
  if (use === READS ? now.minArgumentCount > old.minArgumentCount
    : now.minArgumentCount < old.minArgumentCount) yield `${path}: has other required parameters`;
  for (const [index, one] of old.parameters.entries()) {
    const other = now.parameters[index], place = `${path}(${one.name})`;
    const types = [one, other].map((symbol) => symbol && checker.getTypeOfSymbol(symbol));
    yield* other ? changes(place, ...types, reversed(use)) : [`${place}: removed`];
  }
  yield* changes(`${path}()`, old.getReturnType(), now.getReturnType(), use);
}

function* compareTypeParameters(path, before = [], after = []) {
  const bound = (type) => type.getConstraint() ?? checker.getUnknownType();
  for (const [index, one] of before.entries()) {
    const other = after[index], place = `${path}<${one.symbol.name}>`;
    yield* other ? changes(place, bound(one), bound(other), PASSES) : [`${place}: removed`];
  }
  if (after.slice(before.length).some((one) => !one.getDefault())) {
    yield `${path}: has a new type parameter without a default`;
  }
}

function* compareExports(name, old, now) {
  const { Class, Type, Value } = ts.SymbolFlags;
  if (!now || [Type, Value].some((kind) => old.flags & kind && !(now.flags & kind))) {
    return yield `${name}: removed`;
  }
  if (old.flags & Value) {
    yield* changes(name, checker.getTypeOfSymbol(old), checker.getTypeOfSymbol(now), READS, true);
  }
  if (old.flags & Type) {
    const types = [old, now].map((one) => checker.getDeclaredTypeOfSymbol(one));
    const parameters = types.map((type) => type.typeParameters ?? type.aliasTypeArguments);
    yield* compareTypeParameters(name, ...parameters);
    yield* changes(name, ...types, old.flags & Class ? READS : BOTH, true);
  }
}

if (oldExports.size === 0) throw new Error("the release's library exports nothing");
for (const [name, old] of oldExports) {
  for (const line of new Set(compareExports(name, old, newExports.get(name)))) console.log(line);
}
