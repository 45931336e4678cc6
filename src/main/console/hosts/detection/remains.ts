/** Reads what outlives a server on its host: units, containers, configuration, data and log files. */
import { isHostPath, type ProcessSignature } from '#core/host'
import { shellQuote } from '#main/ssh'
import { SOCKET_UNITS_FUNCTION, socketUnitsIn, type SocketUnit } from '#main/ssh/socket-units'
import { factsOf, SETTINGS_FUNCTION } from './probe'

/** Returns the output of a script on the host, which is empty if the script could not be run. */
export type RunScript = (script: string) => Promise<string>

export interface Unit {
  readonly name: string
  readonly command: string
  readonly environment: string
  readonly user: string
  /** When its state last changed, in microseconds since the boot; 0 if it has not run since. */
  readonly changedAt: number
}

export interface Container {
  readonly name: string
  readonly image: string
  readonly publishedPorts: readonly number[]
  readonly isOnHostNetwork: boolean
  readonly finishedAtMs: number
  /** Its command line, and the variables that name a directory. */
  readonly settings: string
  /** Each as INNER:OUTER. */
  readonly mounts: readonly string[]
}

export interface HostFile {
  readonly path: string
  readonly owner: string
  readonly modifiedAtMs: number
}

const SEARCH = { roots: '/var/log /var/lib /run /srv /data /mnt /usr/local /opt', depth: 5, days: 7, seconds: 2 }
const FILES_MAX = 64
const FILE_FORMAT = String.raw`'file %T@ %u %p\n'`

const INVENTORY = String.raw`exec 2>/dev/null
names=$({ timeout 3 systemctl list-units --all --plain --no-legend -t service
  timeout 3 systemctl list-unit-files --no-legend -t service; } | awk '$1 !~ /@\.|^systemd-/ { print $1 }' | sort -u)
[ -z "$names" ] || timeout 5 systemctl show -p Id,Type,User,ExecStart,Environment,EnvironmentFiles \
  -p StateChangeTimestampMonotonic -- $names | cut -c 1-2000 | sed 's/=/ /'
format='
container {{.Name}} {{.Config.Image}} {{.HostConfig.NetworkMode}} {{.State.FinishedAt}}
ports {{json .HostConfig.PortBindings}}
setting {{.Path}}{{range .Args}} {{.}}{{end}}{{range .Config.Env}}
variable {{.}}{{end}}{{range .Mounts}}
mount {{.Destination}}:{{.Source}}{{end}}'
command -v docker >/dev/null && for who in '' root; do
  ids=$(as_user "$who" docker ps -qa -n 200) || continue
  [ -z "$ids" ] || as_user "$who" docker inspect -f "$format" $ids | cut -c 1-2000 |
    grep -E '^($|container |ports |setting |mount |variable [A-Z_]*(DATA|DIR)=/)'
  break
done`

function unitIn(paragraph: string): Unit[] {
  const facts = factsOf(paragraph)
  const [name] = facts('Id')
  const command = /argv\[\]=(.*?)(?: ; |$)/.exec(facts('ExecStart')[0] ?? '')?.[1]
  if (name === undefined || command === undefined || facts('Type')[0] === 'oneshot') return []
  const environment = [...facts('Environment'), ...facts('EnvironmentFiles')].join(' ')
  const changedAt = Number(facts('StateChangeTimestampMonotonic')[0]) || 0
  return [{ name, command, environment, user: facts('User')[0] ?? '', changedAt }]
}

function containerIn(paragraph: string): Container[] {
  const facts = factsOf(paragraph)
  const [name, image = '', network, finishedAt = ''] = facts('container')[0]?.split(' ') ?? []
  if (name === undefined) return []
  const bindings = (facts('ports')[0] ?? '').matchAll(/"HostPort":"(\d+)"/g)
  return [
    {
      name,
      image,
      publishedPorts: Array.from(bindings, ([, port]) => Number(port)),
      isOnHostNetwork: network === 'host',
      finishedAtMs: Date.parse(finishedAt) || 0,
      settings: [...facts('setting'), ...facts('variable')].join('\n'),
      mounts: facts('mount'),
    },
  ]
}

/** Lists all units and containers, the latest to stop first, and the engine's usual configuration files. */
export async function readInventory(run: RunScript, { files }: ProcessSignature) {
  const output = await run(
    `${INVENTORY}\nfor file in ${files.join(' ')}; do [ -f "$file" ] && echo "usual $file"; done`,
  )
  const paragraphs = output.split('\n\n')
  return {
    units: paragraphs.flatMap(unitIn).sort((one, other) => other.changedAt - one.changedAt),
    containers: paragraphs.flatMap(containerIn).sort((one, other) => other.finishedAtMs - one.finishedAtMs),
    usualFiles: factsOf(output)('usual').filter(isHostPath).slice(0, FILES_MAX),
  }
}

/** Returns the lines of these files that name a port, a directory or a log. */
export async function readSettings(run: RunScript, files: readonly string[]): Promise<string> {
  if (files.length === 0) return ''
  const reads = files.slice(0, FILES_MAX).map((file) => `settings ${shellQuote(file)} setting`)
  return factsOf(await run(['exec 2>/dev/null', SETTINGS_FUNCTION, ...reads].join('\n')))('setting').join('\n')
}

export const readSocketUnits = async (run: RunScript, unit: string): Promise<readonly SocketUnit[]> =>
  socketUnitsIn(await run(`exec 2>/dev/null\n${SOCKET_UNITS_FUNCTION}\nsocket_units ${shellQuote(unit)}`))

const filesIn = (output: string): HostFile[] =>
  factsOf(output)('file')
    .flatMap((line) => {
      const [, seconds, owner = '', path] = /^([\d.]+) (\S+) (.+)/.exec(line) ?? []
      return isHostPath(path) ? { path, owner, modifiedAtMs: Number(seconds) * 1_000 } : []
    })
    .sort((one, other) => other.modifiedAtMs - one.modifiedAtMs)

/** Lists the files directly in these directories, newest first. */
export async function listFiles(run: RunScript, directories: readonly string[]): Promise<HostFile[]> {
  const list = (directory: string): string =>
    `as_reader ${directory} find -H ${directory} -maxdepth 1 -type f -printf ${FILE_FORMAT} | sort -rnk 2 | head -n ${FILES_MAX}`
  return filesIn(await run(['exec 2>/dev/null', ...directories.map(shellQuote).map(list)].join('\n')))
}

/**
 * Searches the usual places for recently written logs, and for files whose path ends in `marker`. Newest first. It
 * skips directories that anyone may write to, and prints unbuffered, so that a timeout loses nothing that was found.
 * The roots are searched at once, so each line is written whole.
 */
export async function searchFiles(run: RunScript, marker: string | undefined): Promise<HostFile[]> {
  const wanted = ['*.log', '*.err', '*.out', ...(marker ? [`*/${marker}`] : [])].map((each) => `-path '${each}'`)
  return filesIn(
    await run(String.raw`exec 2>/dev/null
q_become root find
for root in ${SEARCH.roots}; do
  timeout ${SEARCH.seconds} $q_as find -H $root -maxdepth ${SEARCH.depth} \
    -type d \( -perm -o+w -o -name docker -o -name containerd -o -name node_modules -o -name share \) -prune -o \
    \( ${wanted.join(' -o ')} \) -type f -mtime -${SEARCH.days} -fprintf /dev/stderr ${FILE_FORMAT} 2>&1 | sort -rnk 2 | head -n 300 |
    while read -r line; do printf '%s\n' "$line"; done &
done; wait`),
  )
}
