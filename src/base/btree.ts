/** The BTree class of the package sorted-btree. The package is CommonJS: an import gives an object with the class in `default`. */
import BTreeModule from 'sorted-btree'

export const BTree = BTreeModule.default
