import { partOfSweep } from './part.ts'

describe('in part 1 of the sweep @nightly', partOfSweep(1))
