/**
 * A cache by the identity of objects, for results whose presence shows in a step: it then reads less from the store, or does
 * its work in fewer portions. A replay that begins in the middle of a run has empty caches, so a recorder empties them there too.
 */
let generation = 0

export class ForgetfulMap<K extends object, V> {
  private map = new WeakMap<K, V>()
  private generation = generation

  get(key: K): V | undefined {
    return this.current().get(key)
  }

  set(key: K, value: V): void {
    this.current().set(key, value)
  }

  private current(): WeakMap<K, V> {
    if (this.generation !== generation) this.map = new WeakMap()
    this.generation = generation
    return this.map
  }
}

/** Empties all of them. */
export const forgetAll = (): void => {
  generation++
}
