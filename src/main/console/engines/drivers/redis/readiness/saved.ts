/** Compares a server's running settings with its configuration file. */
import { t, TextError } from '#core/base'
import { shellQuote } from '#main/ssh/shell'
import { named, type Sheet } from '#console/engines/readiness'
import { withholdingOnHost } from '#console/engines/readiness/withheld'
import { enterPasswords, SECRET_DIRECTIVE } from './passwords'

const FILES_MAX = 8
/** What the most important settings return to if no file has them. */
export const DEFAULTS: Readonly<Record<string, string>> = {
  appendonly: 'no',
  appendfsync: 'everysec',
  maxmemory: '0',
  'maxmemory-policy': 'noeviction',
  'min-replicas-to-write': '0',
  'notify-keyspace-events': '',
  'replica-priority': '100',
  'replica-read-only': 'yes',
  'repl-backlog-size': '1048576',
  masterauth: '',
  masteruser: '',
  requirepass: '',
  timeout: '0',
}
/** The server reports these in another form, or service managers override them. */
const INCOMPARABLE = named(`dir bind port *file daemonize supervised client-output-buffer-limit oom-score-adj* replicaof
  latency-tracking-* unixsocket* shutdown-on-* tls-protocols`)

export const canonicalName = (name: string): string =>
  name
    .toLowerCase()
    .replace('slave', 'replica')
    .replace('ziplist', 'listpack')
    .replace(/^primary(auth|user)/, 'master$1')

export function normalized(name: string, value: string): string {
  if (name === 'notify-keyspace-events') return [...new Set(value.replace('A', 'g$lshzxetd'))].sort().join('')
  if (/pass|auth/.test(name)) return value
  const [, amount, unit = '', isBinary] = /^(\d+)([kmg])(b)?$/i.exec(value) ?? []
  if (amount === undefined) return value.toLowerCase()
  return String(Number(amount) * (isBinary ? 1_024 : 1_000) ** ('kmg'.indexOf(unit.toLowerCase()) + 1))
}

interface Server {
  readonly file: string
  readonly running: ReadonlyMap<string, string>
  readonly start: string
  readonly isReplicating: boolean
  /** Whether a command has succeeded since the start. */
  readonly hasRun: (command: string) => boolean
  readonly onHost: (script: string) => Promise<string>
}

interface Files {
  readonly saved: Map<string, string>
  /** By setting: the file that has it. */
  readonly places: Map<string, string>
  /** All of them, in their order. */
  readonly directives: [name: string, value: string][]
}

interface FileOptions {
  /** The running values, which name the ACL file in place of the saved ones. */
  readonly running?: ReadonlyMap<string, string>
  /** A command that rewrites the lines on the host, before their secrets are withheld. */
  readonly filter?: string
}

/** Reads a configuration file, the files that it includes, and the ACL file. */
export async function readFiles(
  file: string,
  onHost: Server['onHost'],
  { running, filter }: FileOptions,
): Promise<Files> {
  const { saved, places, directives }: Files = { saved: new Map(), places: new Map(), directives: [] }
  let files = 0
  async function load(path: string): Promise<void> {
    if (++files > FILES_MAX || !path.startsWith('/')) throw new TextError(t`A file on the host cannot be read.`)
    const quoted = shellQuote(path)
    const print = `as_reader ${quoted} sed -n '/^[[:space:]]*[A-Za-z]/p' ${quoted}`
    const script = filter ? `all=$(${print}) && printf '%s\\n' "$all" | ${filter}` : print
    const content = await onHost(withholdingOnHost(script, SECRET_DIRECTIVE))
    for (const line of content.split('\n')) {
      const [key = '', ...words] = (line.match(/"(?:[^"\\]|\\.)*"|'[^']*'|\S+/g) ?? []).map((word) =>
        /^["']/.test(word) ? word.slice(1, -1).replace(/\\(["\\])/g, '$1') : word,
      )
      const [name, value] = [canonicalName(key), words.join(' ')]
      directives.push([name, value])
      if (name === 'include') await load(value)
      else if (name !== 'rename-command' && name !== 'user') {
        saved.set(name, name === 'save' && value ? `${saved.get(name) ?? ''} ${value}`.trim() : value)
        places.set(name, path)
      }
    }
  }
  await load(file)
  const [aclFile, directory] = ['aclfile', 'dir'].map((name) => (running ?? saved).get(name))
  if (aclFile) await load(aclFile.startsWith('/') ? aclFile : `${directory}/${aclFile}`)
  return { saved, places, directives }
}

export async function compareWithFile(
  { file, running, start, isReplicating, hasRun, onHost }: Server,
  sheet: Sheet,
): Promise<void> {
  const { saved, places, directives } = await readFiles(file, onHost, { running })
  const subjectsOf = (directive: string): string[] =>
    directives.flatMap(([name, value]) => (name === directive ? value.replace(/ .*/s, '') : []))
  const [users, renamed] = [new Set(subjectsOf('user')), subjectsOf('rename-command').map((it) => it.toUpperCase())]
  for (const [name, path] of places)
    if (path !== file && !sheet.facts.has(`place.${name}`)) sheet.note(`place.${name}`, path)
  enterPasswords({ saved, users, start, isReplicating, isChanged: hasRun('config|set') }, sheet)
  // Without such a command, a value that no file has comes from an argument.
  const assumed = hasRun('config|set') ? Object.entries(DEFAULTS) : []
  for (const [name, value] of new Map([...assumed, ...saved])) {
    const now = running.get(name)
    if (now === undefined || INCOMPARABLE.test(name) || start.includes(`--${name} `)) continue
    if (normalized(name, value) !== normalized(name, now)) sheet.setSaved(name, value)
  }
  const source = saved.get('replicaof')?.replace(/^no one$/i, '') ?? ''
  if (['replicaof', 'slaveof', 'failover'].some(hasRun) && source !== (running.get('replicaof') ?? source))
    sheet.setSaved('replicaof', source)
  for (const name of hasRun('acl|setuser') ? sheet.settings.keys() : [])
    if (name.startsWith('user.') && name !== 'user.default' && !users.has(name.slice('user.'.length)))
      sheet.setSaved(name, '')
  sheet.set('rename-command', renamed.sort().join(', '))
  sheet.facts.delete('unsaved commands')
}
