/**
 * Reads ssh_config as OpenSSH does (readconf.c of 10.x): the first value of an option wins, and `Host`, `Match` and
 * `Include` decide which lines count. Where `ssh -G` exists, that is asked for the settings of a host, and this reader
 * finds which commands it would run. Elsewhere this reader does both.
 */
import { canonicalName, plainAddress } from './canonical'
import { filesLike, type ConfigFiles } from './files'
import type { Here } from './here'
import type { Line } from './lines'
import { judgeMatch, MAYBE, NO, YES, type Applies } from './match'
import type { HostName } from './name'
import { isNone, isOn, textOf } from './options'
import { matchesList } from './patterns'
import { expand, expandHome, tokensOf, type Tokens } from './tokens'

/** A line that is looked at again afterwards. */
export interface Mention {
  readonly line: Line
  /** Its value as it is written. */
  readonly text: string
  readonly applies: Applies
}

export interface Reading {
  readonly asked: HostName
  readonly here: Here
  readonly files: ConfigFiles
  /**
   * Runs a command of `Match exec` and returns whether it succeeded. Null: nothing is run, and each command counts as
   * failed.
   */
  readonly run: ((command: string) => Promise<boolean>) | null
  readonly options: Map<string, readonly string[]>
  /** Lines with commands, jump hosts and known hosts, in the order of the files. */
  readonly mentions: Mention[]
  /** The address as far as it is known. */
  address: string
  isFinal: boolean
  wantsFinal: boolean
  /** What conditions look at could be different if a command had been run. */
  isGuess: boolean
}

/** Where a configuration begins. */
export interface Source {
  readonly file: string
  /** Where relative paths of Include begin. */
  readonly base: string
  /** The user named the file: it has to exist, and may belong to somebody else. */
  readonly isNamed: boolean
}

/** Returns where OpenSSH begins to read. Null: the user's file, then that of the system. */
export function sourcesOf(configFile: string | null, { home }: Here): readonly Source[] {
  if (configFile !== null) return isNone(configFile) ? [] : [{ file: configFile, base: '~/.ssh', isNamed: true }]
  return [
    { file: `${home}/.ssh/config`, base: '~/.ssh', isNamed: false },
    { file: '/etc/ssh/ssh_config', base: '/etc/ssh', isNamed: false },
  ]
}

/** Options of which every line adds one value. */
const ADDS_UP = new Set(['identityfile', 'certificatefile'])
/** Options whose value is the rest of the line, with its quotes. */
const COMMANDS = new Set(['proxycommand', 'knownhostscommand', 'localcommand', 'remotecommand'])
const MENTIONED = new Set([...COMMANDS, 'proxyjump', 'userknownhostsfile', 'globalknownhostsfile'])
/** Options that conditions, or the need to look at them again, depend on. */
const DECIDES = new Set(['hostname', 'user', 'tag', 'canonicalizehostname', 'permitlocalcommand'])
const OTHER_NAMES: Readonly<Record<string, string>> = {
  identityfile2: 'identityfile',
  smartcarddevice: 'pkcs11provider',
}

export async function readConfig(
  sources: readonly Source[],
  asked: HostName,
  here: Here,
  files: ConfigFiles,
  run: Reading['run'],
): Promise<Reading> {
  const options = new Map<string, readonly string[]>()
  if (asked.user !== null) options.set('user', [asked.user])
  if (asked.port !== null) options.set('port', [String(asked.port)])
  const reading: Reading = {
    asked,
    here,
    files,
    run,
    options,
    mentions: [],
    address: asked.host,
    isFinal: false,
    wantsFinal: false,
    isGuess: false,
  }
  const readAll = async (into: Reading): Promise<void> => {
    for (const source of sources) await readFrom(into, source, source.file, [], YES)
  }
  await readAll(reading)
  reading.address = await canonicalName(plainAddress(hostName(reading)), options)
  const needsFinal =
    reading.wantsFinal || isOn(options, 'canonicalizehostname') || textOf(options, 'canonicalizehostname') === 'always'
  if (needsFinal || reading.isGuess) {
    // A second look that OpenSSH might take only after a command was run adds commands to the list, and no options.
    const again = needsFinal ? reading : { ...reading, options: new Map(options) }
    again.isFinal = true
    again.options.set('hostname', [reading.address])
    await readAll(again)
  }
  return reading
}

/** The name that `HostName` gives, as far as it is known. */
function hostName({ options, address, isFinal }: Reading): string {
  return isFinal ? address : expand(options.get('hostname')?.[0] ?? '%h', { h: address })
}

async function readFrom(
  reading: Reading,
  source: Source,
  file: string,
  chain: readonly string[],
  outer: Applies,
): Promise<void> {
  let applies = outer
  for (const line of await reading.files.lines(file, chain, source.isNamed)) {
    if (line.keyword === 'host') applies = weaker(outer, judgeHost(reading, line))
    else if (line.keyword === 'match') applies = weaker(outer, await judgeLine(reading, line))
    else if (line.keyword !== 'include') setOption(reading, line, applies)
    else {
      const words = line.words.map((word) => expand(word, tokensNow(reading), reading.here.environment))
      for (const included of await includedFiles(words, source, reading.here))
        await readFrom(reading, source, included, [...chain, file], applies)
    }
  }
}

const weaker = (one: Applies, other: Applies): Applies => (one < other ? one : other)

/**
 * Returns the files that the words of an Include name. The C library finds `~` by HOME, while `ssh` itself asks the
 * list of users.
 */
export async function includedFiles(
  words: readonly string[],
  { base }: Source,
  { environment, home }: Here,
): Promise<readonly string[]> {
  const patterns = words.map((word) =>
    expandHome(/^[/~]/.test(word) ? word : `${base}/${word}`, environment['HOME'] ?? home),
  )
  return (await Promise.all(patterns.map(filesLike))).flat()
}

function judgeHost({ address, isFinal, isGuess }: Reading, line: Line): Applies {
  if (matchesList(address, line.words)) return YES
  return isFinal && isGuess ? MAYBE : NO
}

/** Judges a `Match` line. OpenSSH runs its commands also where an outer `Host` rules out the whole file. */
async function judgeLine(reading: Reading, line: Line): Promise<Applies> {
  const { here, asked, options, run, isFinal, isGuess } = reading
  const [[user = here.user] = [], [tag = ''] = []] = [options.get('user'), options.get('tag')]
  const facts = { address: hostName(reading), asked: asked.host, user, localUser: here.user, tag, isFinal, isGuess }
  let wasRun = true
  const applies = await judgeMatch(line.words, facts, async (command, before) => {
    reading.mentions.push({ line, text: command, applies: before })
    wasRun = run !== null && before === YES
    return wasRun && run ? run(expand(command, tokensNow(reading))) : null
  })
  const has = (condition: string): boolean => line.words.some((word) => word.toLowerCase() === condition)
  reading.wantsFinal ||= has('final')
  // `!exec` holds without its command, and versions before 10 also read everything again for `!final`.
  reading.isGuess ||= (applies === YES && !wasRun) || has('!final')
  return applies
}

function tokensNow(reading: Reading): Tokens {
  const address = hostName(reading)
  return tokensOf(
    reading.asked.host,
    new Map([['hostkeyalias', [address]], ...reading.options, ['hostname', [address]]]),
    reading.here,
  )
}

function setOption(reading: Reading, line: Line, applies: Applies): void {
  const { options, mentions } = reading
  const keyword = OTHER_NAMES[line.keyword] ?? line.keyword
  const value = valueOf(keyword, line)
  if (value[0] === undefined) return
  if (MENTIONED.has(keyword)) mentions.push({ line, text: value[0], applies })
  if (applies === NO) return
  if (applies === MAYBE) {
    reading.isGuess ||= DECIDES.has(keyword)
    return
  }
  const known = options.get(keyword)
  if (ADDS_UP.has(keyword)) options.set(keyword, [...new Set([...(known ?? []), value[0]])])
  else if (keyword === 'proxyjump' && !isNone(value[0])) {
    // The first of ProxyJump and ProxyCommand rules out the other.
    if (known || options.has('proxycommand')) return
    options.set(keyword, value).set('proxycommand', ['none'])
  } else if (!known) options.set(keyword, value)
}

function valueOf(keyword: string, { text, words }: Line): readonly string[] {
  if (COMMANDS.has(keyword)) return [text.replace(/^[=\s]+/, '')]
  return keyword === 'proxyjump' ? [text.replace(/#.*/s, '').trimEnd()] : words
}
