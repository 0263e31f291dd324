import { partOfSweep } from './part.ts'

describe('in part 2 of the sweep @nightly', partOfSweep(2))
