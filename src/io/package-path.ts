/** The package's own files. This module is as deep in `src/` as the bundles that contain it are in `dist/`. */
import { join } from 'node:path'

export const inPackage = (path: string): string => join(import.meta.dirname, '..', '..', path)

/** In a bundle, a path below `dist/`. */
export const inCode = (path: string): string => join(import.meta.dirname, '..', path)
