export { fieldsOf, fingerprint, keyType } from './keys'
export { knownHostsName, type HostEndpoint } from './names'
export { parseKnownHosts, type KnownHostsLine } from './parse'
export { readKnownHosts } from './read'
export { addKnownHostKey } from './add-key'
export {
  certificateAuthority,
  findKeys,
  hostKeyAlgorithms,
  checkHostKey,
  type HostKeyAlgorithm,
  type KnownKeys,
  type HostKeyStatus,
} from './check-key'
