import { partOfSweep } from './part.ts'

describe('in part 4 of the sweep @nightly', partOfSweep(4))
