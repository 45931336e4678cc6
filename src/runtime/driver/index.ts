export { Driver } from './driver'
export { DRIVER_LIMITS, type DriverLimits } from './limits'
export { decodeChunk, decodeEnd, encodeEnd, SNAPSHOT_RECORD_TYPES } from './snapshot-records'
export type { DriverOptions, OnTentative, PeerTraffic, ProposalOutcome, ReadOutcome } from './types'
