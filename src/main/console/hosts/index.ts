export {
  isHostAccessError,
  type Agent,
  type AgentExit,
  type AgentSignal,
  type Folder,
  type Host,
  type HostCode,
  type Route,
} from './host'
export { childProcesses } from './local/child-process'
export { localFolder } from './local/folder'
export { localHost } from './local/local-host'
export type { ForkAgent, ForkedProcess } from '../fork'
export { Hosts, type HostSpec } from './hosts'
export type { HostedMember, MemberHosts } from './member-hosts'
export { HostMetricsReader } from './metrics-reader'
export { watchNetworkChanges, type Roaming } from './roaming'
export { BACKLOG_LIMITS } from './remote/backlog'
export type { RemoteHost } from './remote/remote-host'
