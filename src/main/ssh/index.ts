export { Network } from './network'
export { lookUp, NOBODY, openNetwork } from './open'
export { removeDeadTunnels, Tunnels } from './tunnels'
export { commandsIn, listHosts } from './config'
export { quoted } from './shell'
export { takeTurns } from './turns'
export { within } from './within'
export { stepOf } from './connection'
export type { HostSettings } from './settings'
export type {
  CommandsQuestion,
  Connection,
  NewKeyQuestion,
  Questions,
  RemoteProcess,
  SecretQuestion,
  Step,
  Transport,
} from './connection'
