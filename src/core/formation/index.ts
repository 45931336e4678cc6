/** Why a member, or a whole cluster, does not join. */
export { canonicalIp, formatAddress, isIp, parseAddress } from './addresses'
export { whyNotJoined } from './compare'
export type * from './declaration'
export type * from './evidence'
