/**
 * Writes the library's types to dist/types. The compiler writes declarations for all exports of every module that it reads.
 * Only the declarations that the library's own ones refer to, directly or indirectly, are kept. So users of the types do
 * not need the packages that the other declarations import.
 */
import { execFileSync } from 'node:child_process'
import { readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import ts from 'typescript'

const OUT = 'dist/types'
/** The declaration files of the package's exports. */
const ROOTS = Object.values(JSON.parse(readFileSync('package.json', 'utf8')).exports).flatMap(({ types }) =>
  types === undefined ? [] : [join(types)],
)

rmSync(OUT, { recursive: true, force: true })
execFileSync(process.execPath, ['node_modules/typescript/bin/tsc', '-p', 'tools/build/tsconfig.types.json'], {
  stdio: 'inherit',
})

/** The declarations and imports of a module, by their names in that module. */
const readModule = (path) => {
  const source = ts.createSourceFile(path, readFileSync(path, 'utf8'), ts.ScriptTarget.Latest, true)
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

for (const name of readdirSync(OUT, { recursive: true })) {
  const path = join(OUT, name)
  if (!path.endsWith('.d.ts')) continue
  const { source, kept, imported, used } = moduleAt(path)
  if (kept.size === 0) {
    rmSync(path)
    continue
  }
  const imports = [...used].map((local) => importOf(local, imported.get(local)))
  const texts = source.statements
    .filter((statement) => kept.has(statement))
    .map((one) => one.getFullText().trim())
  writeFileSync(path, `${[...imports, ...texts].join('\n')}\nexport {};\n`)
}
