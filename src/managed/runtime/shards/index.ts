export { CALLS, Calls, replyOf } from './calls'
export { MEMBER_LIMITS, type MemberLimits } from './limits'
export { ShardMember } from './member'
export type { GroupLog, GroupLogs, MemberOptions } from './types'
