/** Why a member, or a whole cluster, does not join. */
export { formatAddress, parseAddress } from './addresses'
export type * from './declaration'
