/** Where a variable is saved so that the server reads it last. */
import path from 'node:path'
import { t, type Translations } from '#core/base'
import { shellQuote } from '#main/ssh/shell'
import { besideServer } from '#console/operations/deployment'
import { fieldsOf } from '#console/operations/repair/host'
import { HAS_ADDRESS } from '#console/operations/repair/shell'
import { hostWithFiles, notOnHost, runOn, whyNotOwnFile, type LineEdit } from '#console/operations/set/file-line'
import type { Objection } from '#console/operations/set/hook'
import { whyNoFileAccess } from '#console/operations/set/refusals'
import { addressOf } from '#console/operations/repair/address'
import { unknownConfiguration } from '#console/operations/repair/start-role'
import { TRY } from '../../mysql-family/operations/installation'
import { findProcess, type SetDialect } from '../../mysql-family/operations/set'
import { namesOf } from '../../mysql-family/operations/set/catalogue'
import { canonical } from '../../mysql-family/operations/set/values'
import {
  readLaunch,
  readOptionList,
  readPidFile,
  runnerOf,
  seriesOf,
} from '../../mysql-family/operations/start-options'
import { optionGroups } from './mariadb-dialect'

/** Included folders are read in the order of their names. */
const OWN_FILE = 'zz-quorate.cnf'
const MARK = '# set by Quorate'
/** Shorter abbreviations of an option are ambiguous. */
const PREFIX_CHARACTERS = 4

export interface OptionFile {
  readonly file: string
}

export const lineFor = (name: string, value: string): string => `${name} = ${value} ${MARK}`

/** Each line has its own group, so it holds wherever it stands. */
export const editOf = ({ file }: OptionFile, name: string, line: string | null): LineEdit => ({
  file,
  line,
  pattern: `^${name} = .* ${MARK.toLowerCase()}$`,
  header: '[mysqld]',
  isOwnFile: path.posix.basename(file) === OWN_FILE,
})

/** Prints the files among `paths` that the server's user cannot read, and so would skip without a word. */
const accessScript = (pidFile: string, host: string, paths: readonly string[]): string => `${findProcess(pidFile)}
${HAS_ADDRESS}
echo "host=$(uname -n)"; ! has_address ${shellQuote(host)} || echo isOwn=yes
uid=$(awk '/^Uid:/ { print $2 }' "/proc/$pid/status" 2>/dev/null)
user=$(getent passwd "\${uid:-mysql}" | cut -d: -f1)
is_public() { [ "$1" = / ] || { [ -n "$(find -L "$1" -maxdepth 0 -perm -"$2" 2>/dev/null)" ] && is_public "$(dirname "$1")" 001; }; }
for file in ${paths.map(shellQuote).join(' ')}; do
  try test -e "$file" || continue
  [ -z "$(try find -L "$file" -maxdepth 0 -type f -perm -002)" ] &&
    { [ "$uid" = 0 ] || is_public "$file" "$([ -d "$file" ] && echo 005 || echo 004)" || as_user "\${user:-mysql}" test -r "$file" 2>/dev/null; } || echo "skipped=$file"
done`

export const readSaved: SetDialect<OptionFile>['readSaved'] = async (context, cluster, member, server, requests) => {
  const unreached = whyNoFileAccess(cluster, member.id, requests[0]?.definition.name ?? '')
  if (unreached !== null) return unreached
  const onHost = hostWithFiles(cluster, member.id)
  const { service } = onHost
  const run = runnerOf(context, member, besideServer(service, TRY))
  const names = requests.flatMap(({ definition }) => namesOf(definition.name))
  const prefixes = ['defaults', ...names.map((name) => name.slice(0, PREFIX_CHARACTERS).replaceAll('_', '[_-]'))]
  const pattern = `((loose|skip|enable|disable|autoset|no)[_-])*(${prefixes.join('|')})`
  const pidFile = await readPidFile(context, cluster, member)
  const unknown = (): never => {
    throw unknownConfiguration({ cluster, member, service, leader: null, request: { waive: [] }, stamp: '' })
  }
  const launch = await readLaunch(run, { ...service, pidFile }, pattern).catch(unknown)
  const groups = optionGroups(seriesOf(cluster, member))
  const { stored, given, ends } = await readOptionList(run, { ...launch, groups }, pattern, OWN_FILE).catch(unknown)
  // Without an included folder, the lines go to the end of the last file.
  const end = ends.findLast(({ file }) => path.posix.basename(file) === OWN_FILE) ?? ends.at(-1)
  const refuse = (name: string, detail: Translations, advice?: Translations): Objection => ({
    name,
    kind: 'overridden',
    detail,
    ...(advice && { advice }),
  })
  const [first = ''] = names
  if (end === undefined) return refuse(first, t`${member.name} has no configuration file that outlasts a restart.`)
  const { file } = end
  const paths = [
    ...new Set([...ends.flatMap((each) => (each.position >= end.position ? each.file : [])), path.posix.dirname(file)]),
  ]
  const script = accessScript(pidFile ?? '', addressOf(cluster, member.id).host, paths)
  const access = fieldsOf(await runOn(context, onHost, besideServer(service, script)))
  if (access['host'] === undefined) unknown()
  if (access['host'] !== server.variables.get('hostname') && !access['isOwn']) throw notOnHost(onHost)
  const skipped = access['skipped']
  if (skipped !== undefined)
    return refuse(
      first,
      t`${member.name} may skip ${skipped}: its user must be able to read it, and not everybody may write it.`,
      t`Correct its mode, and plan again.`,
    )
  const entries: Record<string, { entry: string | null; isSaved: boolean }> = {}
  for (const { definition, wanted } of requests) {
    const { name } = definition
    // The server takes an unambiguous prefix for an option.
    const setsIt = ([option]: readonly [string, unknown]): boolean => {
      const own = option.replace(/^autoset_/, '')
      return namesOf(name).some((each) => each === own || (each.startsWith(own) && !server.variables.has(own)))
    }
    const own = stored.findLastIndex(
      ([option, { origin, line }]) => option === name && origin === file && line?.endsWith(MARK),
    )
    const [winner, later] = [
      [...stored, ...given].findLast(setsIt),
      [...stored.slice(own < 0 ? end.position : own + 1), ...given].findLast(setsIt),
    ]
    const isSaved =
      winner !== undefined && winner[0] !== 'expire_logs_days' && canonical(definition, winner[1].value) === wanted
    const option = `--${name.replaceAll('_', '-')}=${wanted}`
    const foreign = isSaved ? null : whyNotOwnFile(onHost, file)
    const inCommand =
      service.deployment &&
      t`Put \`${option}\` in the command of the service ${service.deployment.name}, and likewise for the other members. To apply it without a restart, run on each: SET GLOBAL ${name} = ${wanted};`
    if (later && !isSaved)
      return refuse(
        name,
        t`On ${member.name}, ${later[1].origin} sets it, and would override ${file}.`,
        inCommand ?? t`Remove it there, and plan again.`,
      )
    if (foreign !== null) return refuse(name, foreign, inCommand)
    entries[name] = { entry: stored[own]?.[1].line ?? null, isSaved }
  }
  return { entries, saved: { file } }
}
