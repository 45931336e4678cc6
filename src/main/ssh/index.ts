export { SshConnectionPool } from './connection-pool'
export { resolveWithoutCommands, NON_INTERACTIVE, openConnectionPool } from './open'
export { removeStaleTunnels, Tunnels } from './tunnels'
export { commandsIn, listHosts } from './config'
export { NotSentError, runScript, sshError, type ScriptResult } from './run-script'
export { missingPermission, NO_PERMISSION, PRIVILEGES, scriptLine, SHELL_COMMAND, shellQuote } from './shell'
export { createStagger } from './stagger'
export { awaitWithin, probeWhile } from './timeout'
export { ProcessStream } from './transport/system/process-stream'
export { traceStep } from './connection'
export type { HostSettings } from './settings'
export type {
  CommandsPrompt,
  Connection,
  NewKeyPrompt,
  Prompter,
  RemoteProcess,
  SecretPrompt,
  Step,
  Transport,
} from './connection'
