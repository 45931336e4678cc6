export { dialMember, type Dialled } from './dial'
export { Entrance, type Admitted } from './entrance'
export { TRUST_LIMITS } from './limits'
export { localSocketOf } from './local-socket'
