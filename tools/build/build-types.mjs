/**
 * Writes the library's types to dist/types: only the declarations that the library's own ones refer to, directly or indirectly. So
 * users of the types do not need the packages that the other declarations import, and the compiler infers no types for other modules,
 * which would double the time of an installation from git.
 */
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { dirname, join, relative } from 'node:path'
import ts from 'typescript'
import { importedPath, relativeSpecifier } from './import-path.ts'

const OUT = 'dist/types'
/** The declaration files of the package's exports. */
const ROOTS = Object.values(JSON.parse(readFileSync('package.json', 'utf8')).exports).flatMap(({ types }) =>
  types === undefined ? [] : [join(types)],
)

rmSync(OUT, { recursive: true, force: true })
const fail = (diagnostics) => {
  throw new Error(ts.formatDiagnostics(diagnostics, ts.createCompilerHost({})))
}
const { fileNames, options, errors } = ts.getParsedCommandLineOfConfigFile(
  'tools/build/tsconfig.types.json',
  undefined,
  {
    ...ts.sys,
    onUnRecoverableConfigFileDiagnostic: (diagnostic) => fail([diagnostic]),
  },
)
if (errors.length > 0) fail(errors)
const host = { ...ts.createCompilerHost(options), jsDocParsingMode: ts.JSDocParsingMode.ParseNone }
const program = ts.createProgram(fileNames, options, host)

/** The whole text of the declaration file `path`. Its imports are relative, because the package has no src/ for those with `#`. */
const compile = (path) => {
  const source = program.getSourceFile(join(options.rootDir, relative(OUT, path)).replace(/\.d\.ts$/, '.ts'))
  if (source === undefined) throw new Error(`${path} has no source file`)
  let text = ''
  const { diagnostics } = program.emit(source, (_, written) => (text = written), undefined, true)
  if (diagnostics.length > 0) fail(diagnostics)
  const importer = join('src', relative(OUT, path))
  return text.replace(/(?<=(?:from |import\()['"])#[^'"]+/g, (from) =>
    relativeSpecifier(importer, importedPath(importer, from)),
  )
}

/** The declarations and imports of a module, by their names in that module. */
const readModule = (path) => {
  const source = ts.createSourceFile(path, compile(path), ts.ScriptTarget.Latest, true)
  const declared = new Map()
  const imported = new Map()
  const declare = (name, statement) => declared.set(name, [...(declared.get(name) ?? []), statement])
  for (const statement of source.statements)
    if (ts.isImportDeclaration(statement)) {
      const bindings = statement.importClause?.namedBindings
      const from = statement.moduleSpecifier.text
      if (bindings !== undefined && ts.isNamespaceImport(bindings))
        imported.set(bindings.name.text, { from, name: '*' })
      else
        for (const { name, propertyName } of bindings?.elements ?? [])
          imported.set(name.text, { from, name: (propertyName ?? name).text })
    } else if (ts.isVariableStatement(statement))
      for (const { name } of statement.declarationList.declarations) declare(name.text, statement)
    else if (statement.name !== undefined) declare(statement.name.text, statement)
  return { source, declared, imported, kept: new Set(), used: new Set() }
}

const modules = new Map()
const moduleAt = (path) => {
  if (!modules.has(path)) modules.set(path, readModule(path))
  return modules.get(path)
}

/** The declaration file that `path` imports as `from`; undefined for a package. */
const resolved = (path, from) =>
  from.startsWith('.') ? join(dirname(path), from.replace(/\.[jt]s$/, '.d.ts')) : undefined

const keep = (path, name) => {
  const { declared, imported, used } = moduleAt(path)
  if (used.has(name)) return
  for (const statement of declared.get(name) ?? []) keepStatement(path, statement)
  const found = imported.get(name)
  if (found === undefined) return
  used.add(name)
  keepOf(path, found.from, found.name)
}

/** Keeps `name`, or `name.part`, of the module that `path` imports as `from`. */
const keepOf = (path, from, name) => {
  const file = resolved(path, from)
  if (file !== undefined) keep(file, name.split('.')[0])
}

const keepStatement = (path, statement) => {
  const { kept } = moduleAt(path)
  if (kept.has(statement)) return
  kept.add(statement)
  const visit = (node) => {
    if (ts.isIdentifier(node)) keep(path, node.text)
    if (ts.isImportTypeNode(node) && node.qualifier !== undefined)
      keepOf(path, node.argument.literal.text, node.qualifier.getText())
    if (ts.isQualifiedName(node)) {
      const found = moduleAt(path).imported.get(node.left.getText())
      if (found?.name === '*') keepOf(path, found.from, node.right.text)
    }
    // The name of a field or a parameter refers to no declaration.
    ts.forEachChild(node, (child) => {
      if (child !== node.name || !ts.isIdentifier(child)) visit(child)
    })
  }
  visit(statement)
}

for (const root of ROOTS)
  for (const statement of moduleAt(root).source.statements)
    if (ts.isExportDeclaration(statement)) {
      moduleAt(root).kept.add(statement)
      for (const { name, propertyName } of statement.exportClause.elements)
        if (statement.moduleSpecifier !== undefined)
          keepOf(root, statement.moduleSpecifier.text, (propertyName ?? name).text)
    } else if (!ts.isImportDeclaration(statement)) keepStatement(root, statement)

const importOf = (local, { from, name }) =>
  name === '*'
    ? `import type * as ${local} from '${from}';`
    : `import type { ${name === local ? local : `${name} as ${local}`} } from '${from}';`

for (const [path, { source, kept, imported, used }] of modules) {
  if (kept.size === 0) continue
  mkdirSync(dirname(path), { recursive: true })
  const imports = [...used].map((local) => importOf(local, imported.get(local)))
  const texts = source.statements
    .filter((statement) => kept.has(statement))
    .map((one) => one.getFullText().trim())
  writeFileSync(path, `${[...imports, ...texts].join('\n')}\nexport {};\n`)
}
