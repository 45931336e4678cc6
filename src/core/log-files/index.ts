/** Reduces log files of any size to a bounded digest, without knowing their engine. */
export { HEAD_BYTES, logDecoder } from './decoder'
export { Digester, DIGEST_LIMITS, type DigestEntry, type MemberDigest } from './digest'
export { memberNamesOf, seriesOf } from './member-names'
export { CLOCKS, stampOf, type Clock } from './stamps'
