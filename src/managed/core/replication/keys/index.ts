export { replyToQuery, nameOfQuery, replyToChange, type KeyQuery } from './replies'
export {
  applyChange,
  changeOf,
  nameOfOperation,
  readChange,
  writeChange,
  type Change,
  type LeaderlessOperation,
} from './change'
export { decodeContext } from './context'
export {
  highestStamp,
  isTombstone,
  isIn,
  keyOf,
  merge,
  nameOf,
  NO_STATE,
  digestOf,
  readKeyState,
  readName,
  visibleVersions,
  writeKeyState,
  writeName,
  type ConflictPolicy,
  type KeyRules,
  type KeyState,
} from './key-state'
export { Keys } from './keys'
export { CONFLICTS_OPTION } from './option'
export { readRequest, type Write } from './requests'
export { observeSessionStamp, KeyStore, checkClockSkew, warnUnknownMember } from './store'
