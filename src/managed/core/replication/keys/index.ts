export { answerOf, nameAsked, replyTo, type KeyQuery } from './answers'
export { changed, changeOf, nameChanged, readChange, writeChange, type Change, type StoreOperation } from './change'
export { openContext } from './context'
export {
  highestStamp,
  isGone,
  isIn,
  keyOf,
  merge,
  nameOf,
  NO_STATE,
  printOf,
  readKeyState,
  readName,
  shown,
  writeKeyState,
  writeName,
  type ConflictPolicy,
  type KeyRules,
  type KeyState,
} from './key-state'
export { Keys } from './keys'
export { CONFLICTS_OPTION } from './option'
export { readRequest, type Write } from './requests'
export { followSession, KeyStore, warnOfClock, warnOfStranger } from './store'
