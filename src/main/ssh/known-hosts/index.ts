export { fieldsOf, fingerprint, keyType } from './keys'
export { nameOf, type Place } from './names'
export { parseKnownHosts, type KnownHostsLine } from './parse'
export { readKnownHosts } from './read'
export { rememberKey } from './remember'
export {
  certificateAuthority,
  findKeys,
  hostKeyAlgorithms,
  judgeKey,
  type HostKeyAlgorithm,
  type KnownKeys,
  type Verdict,
} from './verdict'
