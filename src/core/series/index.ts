export { aggregateOf, Buckets, downsample, rollup, stepFor } from './buckets'
export { ChunkWriter } from './chunk-writer'
export { decodeTimes, decodeValues, encodeTimes, encodeValues } from './codec'
export { HourCount, provenOffsetMs, rounded, SustainedFlushes } from './readings'
