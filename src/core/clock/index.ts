export { CLOCK_AHEAD_MS_MAX, HybridClock, STAMPS_PER_MS } from './hybrid'
export {
  compareDots, covers, coversAll, dotText, EMPTY_VECTOR, join, memberOf, missing, numberOf, readDot, readVector, vectorOf, vectorText, withDot, writeDot, writerOf,
  WRITERS_MAX, writeVector, type Dot, type Vector,
} from './vector'
