import { prefixed, type EngineLogs } from '../../log-format'
import { LOGS as POSTGRES } from '../postgres/logs'

/** PostgreSQL inherits Patroni's output. It puts two spaces after its severity, and Patroni one. */
export const LOGS: EngineLogs = {
  ...POSTGRES,
  ownName: /^(?:[\d-]{10}[ T][\d:,.]+ (?:- )?)?INFO(?::| -) (?:Lock owner: \S+; I am |no action\. I am \()([\w.-]+)/,
  parsers: [
    prefixed(/^(?:[\d-]{10}[ T][\d:,.]+ (?:- )?)?(?<level>DEBUG|INFO|WARNING|ERROR|CRITICAL)(?::| -) (?! )/),
    ...POSTGRES.parsers,
  ],
}
