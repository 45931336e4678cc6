/** The name of a setting or a field says what kind of text it holds. */
import { redactCommand } from './command'
import { isCustomSetting } from './custom-settings'
import { isShapeOfDocument } from './document'
import { oneOf } from './rules'
import { redactSecrets, SECRET_WORD } from './secrets'
import { redactStatement } from './statement'

/** The command for a passphrase often just prints it. */
const SECRET = new RegExp(`(?:${SECRET_WORD}|^pass|^authorization|passphrase_command|jaas\\.config|user\\.info)$`, 'i')
/** Many of these name the file that has the key. */
const KEY = /[._-]key$/i
const FILE = /^(?:\/[\w.-]+)+$|^[\w./-]+\.(?:pem|key)$/
const COMMAND = new RegExp(
  String.raw`(?:^|[._])${oneOf(String.raw`
    command cmd cmdline program args argv callbacks\.\w+ pre_promote before_stop post_init post_bootstrap`)}$|[._-]script$`,
  'i',
)
const ARGUMENT = /(?:^|\.)arg[sv]\.[1-9]\d*$/
const STATEMENT = /(?:^|\.)(?:init_(?:connect|slave|replica)|statement|query|sql)$/i
/** What engines show in place of a value. */
const NO_VALUE = /^(?:|\(disabled\))$/
/** The keywords of libpq. Any other may be a misspelt `password`. */
export const CONNINFO_KEYWORD = oneOf(String.raw`
  host hostaddr port dbname user passfile service options replication client_encoding channel_binding require_auth
  requirepeer krbsrvname target_session_attrs load_balance_hosts gss\w+ keepalives\w* \w+_(?:name|timeout|version)
  ssl(?:mode|negotiation|compression|cert|certmode|key|rootcert|crl|crldir|sni)`)
const IS_CONNINFO_KEYWORD = new RegExp(`^${CONNINFO_KEYWORD}$`)
const CONNINFO_PAIR = /\b(\w+) *= *(?:''[^'\s][^']*''|'(?:[^'\\]|\\.)*'?|[^\s']+)/g

const redactConninfo = (value: string): string =>
  redactSecrets(value).replace(CONNINFO_PAIR, (pair, keyword: string) =>
    IS_CONNINFO_KEYWORD.test(keyword) ? pair : `${keyword}=?`,
  )

export function redactSetting(name: string, value: string): string {
  if (NO_VALUE.test(value)) return value
  if (isCustomSetting(name) || SECRET.test(name) || (KEY.test(name) && !FILE.test(value))) return '?'
  if (name.endsWith('conninfo')) return redactConninfo(value)
  // The field in which etcd logs a variable that it does not know.
  if (name === 'environment-variable') return value.replace(/=[^]+/, '=?')
  if (COMMAND.test(name)) return isShapeOfDocument(value) ? value : redactCommand(value)
  if (ARGUMENT.test(name)) return redactCommand(`program ${value}`).slice('program '.length)
  return STATEMENT.test(name) ? redactStatement(value, 'backslash') : redactSecrets(value)
}

const SWITCH = /^(?:on|off|true|false|yes|no|\d)$/i

/** For a setting that was read from a member. The engine's own switch is no secret, whatever its name. */
export const redactParameter = (name: string, value: string): string =>
  SWITCH.test(value) && !isCustomSetting(name) ? value : redactSetting(name, value)
