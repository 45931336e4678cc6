/** Spells the change of a setting for the place where a server has it. */
import { commandLine } from '#contract/receivers'
import { t } from '#core/base'
import { assigned, named, onCommandLine, RESTART, type Fix, type Line, type Member } from '#console/engines/readiness'
import { patchSetting, referenceOf } from '../cloudnativepg/fixes'

export const RELOAD = 'SELECT pg_reload_conf();'
/** ALTER SYSTEM takes their elements one by one. */
const LISTS = named('search_path *_preload_libraries temp_tablespaces unix_socket_directories')
/** It folds the unquoted elements of these to lower case. */
const IDENTIFIERS = named('search_path temp_tablespaces')

const inFile = (value: string): string => `'${value.replace(/['\\]/g, '$&$&')}'`
const literal = (value: string): string => (value.includes('\\') ? 'E' : '') + inFile(value)

const elementsOf = (name: string, value: string): string[] =>
  [...value.matchAll(/"((?:""|[^"])*)"|[^\s,][^,]*/g)].map(
    ([bare, quoted]) => quoted?.replaceAll('""', '"') ?? (IDENTIFIERS.test(name) ? bare.toLowerCase() : bare).trim(),
  )

/** The file whose line decides a setting at the next start; undefined if none has one. */
export const fileOf = (member: Member, name: string): string | undefined => member.sheet.facts.get(`file.${name}`)

export const isAltered = (member: Member, name: string): boolean =>
  fileOf(member, name)?.endsWith('/postgresql.auto.conf') === true

function written(name: string, value: string, member: Member): Line {
  const parts = LISTS.test(name) ? elementsOf(name, value) : [value]
  const file = isAltered(member, name) ? undefined : fileOf(member, name)
  // ALTER SYSTEM cannot write an empty list: an empty element would name a library, and keep the server from starting.
  if (file === undefined && parts.length > 0 && member.get('allow_alter_system') !== 'off')
    return `ALTER SYSTEM SET ${name} = ${parts.map(literal).join(', ')};`
  const place = fileOf(member, name) ?? 'postgresql.conf'
  return t`in ${place}: ${name} = ${inFile(value)}`
}

export function assign(name: string, value: string, member: Member): Fix {
  const { isStatic, origin = '', value: running } = member.sheet.setting(name) ?? {}
  if (/^(database|user|database user|global)$/.test(origin))
    return t`${name} was set with ALTER DATABASE or ALTER ROLE. Change it the same way, on the primary.`
  if (value === '(disabled)') return t`The server hides ${name} while archive_mode is off.`
  const operated = referenceOf(member)
  // Where ALTER SYSTEM has been allowed, its value overrides that of the Cluster.
  if (operated && !isAltered(member, name)) return patchSetting(operated, name, value, isStatic && running !== value)
  if (origin === 'command line') {
    const flag = commandLine(['-c', `${name}=${value}`])
    return [onCommandLine(flag, { isPresent: true }), RESTART]
  }
  const lines = [written(name, value, member), RELOAD, ...(isStatic && running !== value ? [RESTART] : [])]
  return operated || member.get('allow_alter_system') === 'off' ? lines : assigned(name, value, member, lines)
}
