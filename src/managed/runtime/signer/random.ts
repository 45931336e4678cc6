import { randomInt } from 'node:crypto'
import type { Random } from '#core/base'

const HIGH = 2 ** 27
const LOW = 2 ** 26

const next = (): number => (randomInt(HIGH) * LOW + randomInt(LOW)) / (HIGH * LOW)

/** A cryptographically secure `Random`. */
export const systemRandom: Random = { next, integer: (low, high) => low + Math.floor(next() * (high - low)) }
