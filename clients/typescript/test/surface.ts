// Describes the package's public API. `node build/surface.js` prints it for a new release.
import ts from 'typescript';

const ENTRIES = ['nova-kms', 'nova-kms/ethers', 'nova-kms/testing'];

/** Returns one fact for each export, each of its own members, and each call that must compile. */
export function surface(): string[] {
  const options = { module: ts.ModuleKind.NodeNext, strict: true, types: [] };
  const here = import.meta.filename;
  const files = ENTRIES.map(
    (entry) =>
      ts.resolveModuleName(entry, here, options, ts.sys, undefined, undefined, ts.ModuleKind.ESNext)
        .resolvedModule?.resolvedFileName ?? entry,
  );
  const program = ts.createProgram(files, options);
  const checker = program.getTypeChecker();
  const isOwn = (symbol: ts.Symbol) =>
    !symbol.name.startsWith('#') &&
    !String(symbol.escapedName).startsWith('__') &&
    symbol.declarations?.some((d) => !d.getSourceFile().fileName.includes('/node_modules/'));

  function* calls(name: string, type: ts.Type): Generator<string> {
    for (const { parameters } of [...type.getCallSignatures(), ...type.getConstructSignatures()]) {
      const required = parameters.filter(
        (p) => !checker.isOptionalParameter(p.valueDeclaration as ts.ParameterDeclaration),
      );
      for (let count = required.length; count <= parameters.length; count++) {
        yield `${name} takes ${count}`;
      }
    }
  }

  function* members(name: string, type: ts.Type): Generator<string> {
    yield* calls(name, type);
    for (const member of checker.getPropertiesOfType(type).filter(isOwn)) {
      yield `${name}.${member.name}`;
      yield* calls(`${name}.${member.name}`, checker.getTypeOfSymbol(member));
    }
  }

  return files
    .flatMap((file, i) => {
      const module = checker.getSymbolAtLocation(program.getSourceFile(file)!)!;
      return checker.getExportsOfModule(module).flatMap((exported) => {
        const isAlias = exported.flags & ts.SymbolFlags.Alias;
        const symbol = isAlias ? checker.getAliasedSymbol(exported) : exported;
        const name = `${ENTRIES[i]} ${exported.name}`;
        return [
          name,
          ...members(`${name} (value)`, checker.getTypeOfSymbol(symbol)),
          ...members(name, checker.getDeclaredTypeOfSymbol(symbol)),
        ];
      });
    })
    .sort();
}

if (import.meta.main) console.log(surface().join('\n'));
