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

function normalized(name: string, value: string): string {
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

export async function compareWithFile(
  { file, running, start, isReplicating, hasRun, onHost }: Server,
  sheet: Sheet,
): Promise<void> {
  const saved = new Map<string, string>()
  const places = new Map<string, string>()
  const users = new Set<string>()
  const renamed: string[] = []
  let files = 0
  async function load(path: string): Promise<void> {
    if (++files > FILES_MAX || !path.startsWith('/')) throw new TextError(t`A file on the host cannot be read.`)
    const quoted = shellQuote(path)
    const script = `as_reader ${quoted} sed -n '/^[[:space:]]*[A-Za-z]/p' ${quoted}`
    const content = await onHost(withholdingOnHost(script, SECRET_DIRECTIVE))
    for (const line of content.split('\n')) {
      const [key = '', ...words] = (line.match(/"(?:[^"\\]|\\.)*"|'[^']*'|\S+/g) ?? []).map((word) =>
        /^["']/.test(word) ? word.slice(1, -1).replace(/\\(["\\])/g, '$1') : word,
      )
      const [name, value] = [canonicalName(key), words.join(' ')]
      if (name === 'include') await load(value)
      else if (name === 'rename-command') renamed.push(words[0]?.toUpperCase() ?? '')
      else if (name === 'user') users.add(words[0] ?? '')
      else {
        saved.set(name, name === 'save' && value ? `${saved.get(name) ?? ''} ${value}`.trim() : value)
        places.set(name, path)
      }
    }
  }
  await load(file)
  const aclFile = running.get('aclfile')
  if (aclFile) await load(aclFile.startsWith('/') ? aclFile : `${running.get('dir')}/${aclFile}`)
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
