/**
 * The BTree class of the package sorted-btree. The package is CommonJS: an import in Node.js gives an object with the class in `default`. A
 * loader that compiles imports to `require`, as tsx does for some tests, gives the class itself.
 */
import BTreeModule from 'sorted-btree'

type BTreeClass = typeof BTreeModule.default

const btreeExports: { readonly default?: BTreeClass } = BTreeModule

// The package's types describe only the object with `default`, hence the cast.
export const BTree = btreeExports.default ?? (BTreeModule as unknown as BTreeClass)
