/** Finds the saved paths that do not exist. A repair would pass over them, and might use another installation's. */
import type { Service } from '#contract/operation-settings'
import { t, type Translations } from '#core/base'
import { shellQuote } from '#main/ssh/shell'
import { factsOf } from '../hosts/detection/probe'
import type { MemberHosts } from '../hosts/member-hosts'

/** A path below a directory that the SSH user may not enter is unknown, and is not printed. */
const ABSENT = `absent() {
  near=$1; until [ -e "$near" ]; do near=$(dirname -- "$near"); done
  [ "$near" = "$1" ] || [ ! -x "$near" ] || printf 'absent %s\\n' "$1"
}`

/** Empty also if the host does not respond. */
export async function absentPaths(hosts: Pick<MemberHosts, 'read'>, service: Service): Promise<Translations[]> {
  const { binDir, configFile, container, daemon, host } = service
  const paths = [binDir, configFile].filter((each) => each !== undefined)
  // The paths inside a container mean nothing on its SSH host.
  if (paths.length === 0 || (container !== undefined && daemon === undefined)) return []
  const read = await hosts.read(service, [ABSENT, ...paths.map((each) => `absent ${shellQuote(each)}`)].join('\n'))
  const absent = factsOf(read.ok ? read.value.output : '')('absent')
  return paths.filter((path) => absent.includes(path)).map((path) => t`${path} does not exist on ${host}.`)
}
