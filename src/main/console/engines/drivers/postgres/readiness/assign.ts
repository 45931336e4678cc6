/** Spells the change of a setting for the place where a server has it. */
import { commandLine } from '#contract/receivers'
import { t } from '#core/base'
import { assigned, onCommandLine, RESTART, type Fix, type Line, type Member } from '#console/engines/readiness'
import { alterStatement, inFile, RELOAD } from '../alter-system'
import { patchSetting, referenceOf } from '../cloudnativepg/fixes'

/** The file whose line decides a setting at the next start; undefined if none has one. */
export const fileOf = (member: Member, name: string): string | undefined => member.sheet.facts.get(`file.${name}`)

export const isAltered = (member: Member, name: string): boolean =>
  fileOf(member, name)?.endsWith('/postgresql.auto.conf') === true

function written(name: string, value: string, member: Member): Line {
  const file = isAltered(member, name) ? undefined : fileOf(member, name)
  const statement = alterStatement(name, value)
  if (file === undefined && statement !== null && member.get('allow_alter_system') !== 'off') return statement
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
