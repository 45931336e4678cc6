export { issueCertificate, newKeyPair } from './certificate'
export { dialMember, type Dialled } from './dial'
export { Entrance, type Admitted } from './entrance'
export {
  KEY_FILE,
  newAuthority,
  parseCredentials,
  readAuthority,
  readCredentials,
  type Authority,
  type Credentials,
} from './credentials'
export {
  isPostQuantumRequired,
  keyExchangeOf,
  keyExchangeOptions,
  POST_QUANTUM_GROUP,
  postQuantumFailure,
  requirePostQuantum,
} from './key-exchange'
export { TRUST_LIMITS } from './limits'
export { localSocketOf } from './local-socket'
