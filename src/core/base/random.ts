/** A source of randomness that the caller owns. Pure code draws from it and from nothing else. */
export interface Random {
  /** A float in [0, 1). */
  next(): number
  /** An integer in [low, high). */
  integer(low: number, high: number): number
}

/**
 * xoshiro128** by Blackman and Vigna (2018), seeded through splitmix32. Small, fast, and equal on every platform;
 * not for secrets.
 */
export function seededRandom(seed: number): Random {
  let mix = seed >>> 0
  const split = (): number => {
    mix = (mix + 0x9e3779b9) >>> 0
    let z = mix
    z = Math.imul(z ^ (z >>> 16), 0x21f0aaad)
    z = Math.imul(z ^ (z >>> 15), 0x735a2d97)
    return (z ^ (z >>> 15)) >>> 0
  }
  return continuedRandom([split(), split(), split(), split()])
}

const rotl = (x: number, k: number): number => (x << k) | (x >>> (32 - k))

/** The same generator from its state on, of four words: whoever knows them knows all that comes. */
export function continuedRandom(state: readonly [number, number, number, number]): Random {
  // Signed words stay small integers in V8; an unsigned one would be allocated at each draw.
  let [a, b, c, d] = [state[0] | 0, state[1] | 0, state[2] | 0, state[3] | 0]
  const word = (): number => {
    const result = Math.imul(rotl(Math.imul(b, 5), 7), 9) >>> 0
    const t = b << 9
    c ^= a
    d ^= b
    b ^= c
    a ^= d
    c ^= t
    d = rotl(d, 11)
    return result
  }
  return {
    next: () => word() / 0x1_0000_0000,
    integer: (low, high) => low + Math.floor((word() / 0x1_0000_0000) * (high - low)),
  }
}
