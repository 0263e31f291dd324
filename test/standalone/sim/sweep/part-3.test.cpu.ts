import { partOfSweep } from './part.ts'

describe('in part 3 of the sweep @nightly', partOfSweep(3))
