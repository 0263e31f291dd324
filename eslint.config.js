import eslint from '@eslint/js'
import regexp from 'eslint-plugin-regexp'
import { relative } from 'node:path'
import tseslint from 'typescript-eslint'
import { importedPath, specifierOf } from '#tools/build/import-path.ts'

const importForm = {
  meta: { fixable: 'code' },
  create: (context) => ({
    ':matches(ImportDeclaration, ImportExpression, ExportNamedDeclaration, ExportAllDeclaration) > Literal.source[value=/^[.#]/]':
      (node) => {
        const importer = relative(import.meta.dirname, context.filename)
        const right = specifierOf(importer, importedPath(importer, node.value))
        if (right !== node.value)
          context.report({
            node,
            message: `Write this import as '${right}'.`,
            fix: (fixer) => fixer.replaceText(node, `'${right}'`),
          })
      },
  }),
}

const banned = (object, property, message) => ({ object, property, message })

const SPREAD = {
  selector: 'CallExpression[callee.property.name=/^(push|unshift)$/] > SpreadElement',
  message: 'A long list overflows the stack here; use append of src/base/append.ts.',
}

// The time of day is called `now` everywhere. It may be compared with a time that was stored or received, or make one.
const NOW =
  ':matches(Identifier[name="now"], [property.name="now"], [callee.name="now"], [callee.property.name="now"][callee.object.name!="performance"])'
const HAS_TIMESTAMP =
  ':has([callee.name="msOfUtime"], [callee.object.name="Date"], [property.name="leaseExpireMs"])'
const TIME_OF_DAY = {
  selector: `BinaryExpression[operator=/^([-+]|[<>]=?)$/]:not(${HAS_TIMESTAMP}, [callee.name="Date"] > *) > ${NOW}`,
  message:
    'The time of day may be set at any time. Measure durations with steadyMs in the core, and awakeMs() in the shell.',
}

const TOP = ':matches(Program, ExportNamedDeclaration) > VariableDeclaration'
const MUTABLE_TYPE = '[id.typeAnnotation.typeAnnotation.typeName.name=/^(Map|Set)$/]'
const MODULE_STATE = {
  selector: [
    `${TOP}[kind!="const"]`,
    `${TOP} > [init.callee.name=/^Weak/]`,
    // Constants are in upper case.
    `${TOP} > [id.name=/[a-z]/]:matches([init.elements.length=0], [init.type="ObjectExpression"]:not([id.typeAnnotation], [init.properties.0.type="SpreadElement"]))`,
    `${TOP} > [init.callee.name=/^(Map|Set)$/][init.arguments.length=0]:matches(:not([id.typeAnnotation]), ${MUTABLE_TYPE})`,
  ].join(', '),
  message: 'The core has no mutable module state. Put it into the state, or cache it with src/base/memo.ts.',
}

export default tseslint.config(
  { ignores: ['dist/', 'node_modules/', '.cache/', 'coverage/'] },
  eslint.configs.recommended,
  ...tseslint.configs.strictTypeChecked,
  {
    languageOptions: { parserOptions: { projectService: true, tsconfigRootDir: import.meta.dirname } },
    linterOptions: { reportUnusedDisableDirectives: 'error' },
    plugins: { monclave: { rules: { 'import-form': importForm } } },
    rules: {
      'monclave/import-form': 'error',
      '@typescript-eslint/switch-exhaustiveness-check': [
        'error',
        { considerDefaultExhaustiveForUnions: true },
      ],
      // A type parameter that connects a service's name with its state types is needed even if it is used only once.
      '@typescript-eslint/no-unnecessary-type-parameters': 'off',
      '@typescript-eslint/no-unused-vars': ['error', { argsIgnorePattern: '^_', varsIgnorePattern: '^_' }],
      '@typescript-eslint/restrict-template-expressions': [
        'error',
        { allowNumber: true, allowBoolean: true },
      ],
      '@typescript-eslint/no-confusing-void-expression': [
        'error',
        { ignoreArrowShorthand: true, ignoreVoidOperator: true },
      ],
      '@typescript-eslint/no-unnecessary-condition': ['error', { allowConstantLoopConditions: true }],
      '@typescript-eslint/consistent-type-definitions': 'off',
      '@typescript-eslint/no-meaningless-void-operator': 'off',
      '@typescript-eslint/no-invalid-void-type': ['error', { allowAsThisParameter: true }],
      'no-console': 'error',
      eqeqeq: 'error',
      'max-lines': ['error', { max: 400, skipBlankLines: false, skipComments: false }],
      'no-restricted-properties': [
        'error',
        banned('Date', 'now', 'Use the time in the event; only src/io/os/clock.ts reads a clock.'),
        banned('Math', 'random', 'Use the random bytes in the event; only src/daemon/ creates them.'),
      ],
    },
  },
  {
    files: ['src/**', 'conformance/{cli,ceph-log}/*'],
    plugins: { regexp },
    rules: {
      'max-lines-per-function': ['error', { max: 70, skipBlankLines: true, skipComments: true }],
      'no-restricted-syntax': ['error', SPREAD, TIME_OF_DAY],
      // src/ matches text from clients, so the time for a match must not grow faster than the length of the text.
      'regexp/no-super-linear-backtracking': ['error', { report: 'potential' }],
      'regexp/no-super-linear-move': ['error', { report: 'potential' }],
    },
  },
  {
    files: ['src/{base,ceph,consensus,service,monitor}/**'],
    rules: { 'no-restricted-syntax': ['error', SPREAD, TIME_OF_DAY, MODULE_STATE] },
  },
  {
    // Ceph's leases end at a time of day, and backups and the trash outlast the process.
    files: [
      'src/consensus/paxos/lease.ts',
      'src/{monitor/operator/backup,service/health}/backup.ts',
      'src/{daemon,toolkit}/backup/**',
      'src/service/osdmap/pool/remove-pool.ts',
    ],
    rules: { 'no-restricted-syntax': ['error', SPREAD, MODULE_STATE] },
  },
  { files: ['src/io/os/clock.ts'], rules: { 'no-restricted-properties': 'off' } },
  {
    files: ['test/**', 'tools/**', 'conformance/**'],
    ignores: ['conformance/{cli,ceph-log}/*'],
    rules: {
      '@typescript-eslint/no-non-null-assertion': 'off',
      'no-console': 'off',
      'no-restricted-properties': 'off',
    },
  },
  {
    files: ['**/*.js', '**/*.cjs', '**/*.mjs'],
    extends: [tseslint.configs.disableTypeChecked],
    languageOptions: {
      parserOptions: { projectService: false },
      globals: { process: 'readonly', module: 'readonly', require: 'readonly' },
    },
    rules: { '@typescript-eslint/no-require-imports': 'off' },
  },
)
