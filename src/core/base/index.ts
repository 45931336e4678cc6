export {
  ADDRESS_SEPARATOR,
  containerAddressOf,
  isContainerAddress,
  isKubernetesAddress,
  KUBERNETES_SCHEME,
  parseContainerAddress,
  splitAddresses,
  THIS_MACHINE,
} from './addresses'
export { AssertionError, assert, present, unreachable } from './assert'
export { backoff, nextBackoff } from './backoff'
export { ByteReader, ByteWriter, fromHex, readWhole, toHex, utf8Decode, utf8Encode } from './bytes'
export { readCsvRow, type CsvRow } from './csv'
export { formatExactly, parseDuration, UNIT_MS, type DurationRule, type DurationUnit } from './durations'
export { errorCode } from './error-code'
export { parseExactJson } from './exact-json'
export { bracketed, joinHostPort, parseHostPort, PORT_MAX, splitHostPort, type HostPort } from './host-port'
export * from './i18n'
export { Inflights } from './inflights'
export { fromJson, toJson, toPublicJson } from './json'
export { lineReader } from './lines'
export { closestName, confirmsName, filterByName, isSameName, lookUpCluster, nameKey } from './names'
export { applyPatch, diff, piecesOf, type Patch } from './patch'
export { asSentence, escapeControls, oneLine } from './printable'
export { continuedRandom, seededRandom, type Random } from './random'
export * from './redact'
export { fail, ok, type Failure, type Result } from './result'
export { decodeText, lineAt, streamDecoder, type DecodeOptions } from './text'
export { parseTime } from './times'
export { grown, Tuples } from './tuples'
export * from './first-names'
