/**
 * Parses ssh_config as OpenSSH does (readconf.c of 10.x): the first value of an option wins, and `Host`, `Match` and
 * `Include` decide which lines apply. If `ssh -G` is available, it provides the host's settings, and this parser finds
 * the commands that it would run. Otherwise this parser does both.
 */
import { isAbsolute } from 'node:path'
import { canonicalName, normalizeAddress } from './canonical'
import { globFiles, type ConfigFiles } from './files'
import { SYSTEM_FOLDER, type LocalContext } from './local-context'
import type { ConfigLine } from './lines'
import { evaluateMatch, MAYBE, NO, YES, type Applies } from './match'
import type { HostName } from './name'
import { isNone, isOptionEnabled, optionValue } from './options'
import { matchesList } from './patterns'
import { expand, expandHome, tokensOf, type Tokens } from './tokens'

/** A line that is retained for later inspection. */
export interface TrackedLine {
  readonly line: ConfigLine
  /** Its raw value. */
  readonly text: string
  readonly applies: Applies
}

export interface ParsedConfig {
  readonly originalHost: HostName
  readonly here: LocalContext
  readonly files: ConfigFiles
  /**
   * Runs a `Match exec` command and returns whether it succeeded. If null, nothing is run and every command counts as
   * failed.
   */
  readonly run: ((command: string) => Promise<boolean>) | null
  readonly options: Map<string, readonly string[]>
  /** Lines with commands, jump hosts and known_hosts files, in file order. */
  readonly mentions: TrackedLine[]
  /** The address as resolved so far. */
  address: string
  isFinal: boolean
  wantsFinal: boolean
  /** True if the inputs of conditions might differ had a command been run. */
  isGuess: boolean
}

/** A top-level configuration file. */
export interface ConfigSource {
  readonly file: string
  /** Base folder for relative Include paths. */
  readonly base: string
  /** True if the user specified the file: it must exist, and may have any owner. */
  readonly isNamed: boolean
}

/** Returns the top-level files that OpenSSH reads. For null, these are the user's file, then the system's. */
export function sourcesOf(configFile: string | null, { home }: LocalContext): readonly ConfigSource[] {
  if (configFile !== null) return isNone(configFile) ? [] : [{ file: configFile, base: '~/.ssh', isNamed: true }]
  return [
    { file: `${home}/.ssh/config`, base: '~/.ssh', isNamed: false },
    { file: `${SYSTEM_FOLDER}/ssh_config`, base: SYSTEM_FOLDER, isNamed: false },
  ]
}

/** Options to which each line adds a value. */
const CUMULATIVE_OPTIONS = new Set(['identityfile', 'certificatefile'])
/** Options whose value is the rest of the line, including quotes. */
const COMMAND_OPTIONS = new Set(['proxycommand', 'knownhostscommand', 'localcommand', 'remotecommand'])
const TRACKED_OPTIONS = new Set([...COMMAND_OPTIONS, 'proxyjump', 'userknownhostsfile', 'globalknownhostsfile'])
/** Options that affect conditions, or the need for a second pass. */
const MATCH_INPUT_OPTIONS = new Set(['hostname', 'user', 'tag', 'canonicalizehostname', 'permitlocalcommand'])
const OPTION_ALIASES: Readonly<Record<string, string>> = {
  identityfile2: 'identityfile',
  smartcarddevice: 'pkcs11provider',
}

export async function readConfig(
  sources: readonly ConfigSource[],
  originalHost: HostName,
  here: LocalContext,
  files: ConfigFiles,
  run: ParsedConfig['run'],
): Promise<ParsedConfig> {
  const options = new Map<string, readonly string[]>()
  if (originalHost.user !== null) options.set('user', [originalHost.user])
  if (originalHost.port !== null) options.set('port', [String(originalHost.port)])
  const config: ParsedConfig = {
    originalHost,
    here,
    files,
    run,
    options,
    mentions: [],
    address: originalHost.host,
    isFinal: false,
    wantsFinal: false,
    isGuess: false,
  }
  const readAll = async (into: ParsedConfig): Promise<void> => {
    for (const source of sources) await readFrom(into, source, source.file, [], YES)
  }
  await readAll(config)
  config.address = await canonicalName(normalizeAddress(hostName(config)), options)
  const needsFinal =
    config.wantsFinal ||
    isOptionEnabled(options, 'canonicalizehostname') ||
    optionValue(options, 'canonicalizehostname') === 'always'
  if (needsFinal || config.isGuess) {
    // A second pass that OpenSSH might make only after running a command contributes commands, but no options.
    const secondPass = needsFinal ? config : { ...config, options: new Map(options) }
    secondPass.isFinal = true
    secondPass.options.set('hostname', [config.address])
    await readAll(secondPass)
  }
  return config
}

/** Returns the value of `HostName` as resolved so far. */
function hostName({ options, address, isFinal }: ParsedConfig): string {
  return isFinal ? address : expand(options.get('hostname')?.[0] ?? '%h', { h: address })
}

async function readFrom(
  config: ParsedConfig,
  source: ConfigSource,
  file: string,
  chain: readonly string[],
  outer: Applies,
): Promise<void> {
  let applies = outer
  for (const line of await config.files.lines(file, chain, source.isNamed)) {
    if (line.keyword === 'host') applies = weaker(outer, evaluateHostLine(config, line))
    else if (line.keyword === 'match') applies = weaker(outer, await evaluateMatchLine(config, line))
    else if (line.keyword !== 'include') setOption(config, line, applies)
    else {
      const words = line.words.map((word) => expand(word, currentTokens(config), config.here.environment))
      for (const included of await includedFiles(words, source, config.here))
        await readFrom(config, source, included, [...chain, file], applies)
    }
  }
}

const weaker = (one: Applies, other: Applies): Applies => (one < other ? one : other)

/**
 * Returns the files that an Include line names. The C library expands `~` from HOME, whereas `ssh` itself uses the
 * passwd database.
 */
export async function includedFiles(
  words: readonly string[],
  { base }: ConfigSource,
  { environment, home }: LocalContext,
): Promise<readonly string[]> {
  const patterns = words.map((word) =>
    expandHome(word.startsWith('~') || isAbsolute(word) ? word : `${base}/${word}`, environment['HOME'] ?? home),
  )
  return (await Promise.all(patterns.map(globFiles))).flat()
}

function evaluateHostLine({ address, isFinal, isGuess }: ParsedConfig, line: ConfigLine): Applies {
  if (matchesList(address, line.words)) return YES
  return isFinal && isGuess ? MAYBE : NO
}

/** Evaluates a `Match` line. OpenSSH runs its commands even if an outer `Host` excludes the whole file. */
async function evaluateMatchLine(config: ParsedConfig, line: ConfigLine): Promise<Applies> {
  const { here, originalHost, options, run, isFinal, isGuess } = config
  const [[user = here.user] = [], [tag = ''] = []] = [options.get('user'), options.get('tag')]
  const context = {
    address: hostName(config),
    originalHost: originalHost.host,
    user,
    localUser: here.user,
    tag,
    isFinal,
    isGuess,
  }
  let wasRun = true
  const applies = await evaluateMatch(line.words, context, async (command, before) => {
    config.mentions.push({ line, text: command, applies: before })
    wasRun = run !== null && before === YES
    return wasRun && run ? run(expand(command, currentTokens(config))) : null
  })
  const has = (condition: string): boolean => line.words.some((word) => word.toLowerCase() === condition)
  config.wantsFinal ||= has('final')
  // `!exec` holds without running its command, and versions before 10 also make a second pass for `!final`.
  config.isGuess ||= (applies === YES && !wasRun) || has('!final')
  return applies
}

function currentTokens(config: ParsedConfig): Tokens {
  const address = hostName(config)
  return tokensOf(
    config.originalHost.host,
    new Map([['hostkeyalias', [address]], ...config.options, ['hostname', [address]]]),
    config.here,
  )
}

function setOption(config: ParsedConfig, line: ConfigLine, applies: Applies): void {
  const { options, mentions } = config
  const keyword = OPTION_ALIASES[line.keyword] ?? line.keyword
  const value = valueOf(keyword, line)
  if (value[0] === undefined) return
  if (TRACKED_OPTIONS.has(keyword)) mentions.push({ line, text: value[0], applies })
  if (applies === NO) return
  if (applies === MAYBE) {
    config.isGuess ||= MATCH_INPUT_OPTIONS.has(keyword)
    return
  }
  const known = options.get(keyword)
  if (CUMULATIVE_OPTIONS.has(keyword)) options.set(keyword, [...new Set([...(known ?? []), value[0]])])
  else if (keyword === 'proxyjump' && !isNone(value[0])) {
    // ProxyJump and ProxyCommand exclude each other; the first one wins.
    if (known || options.has('proxycommand')) return
    options.set(keyword, value).set('proxycommand', ['none'])
  } else if (!known) options.set(keyword, value)
}

function valueOf(keyword: string, { text, words }: ConfigLine): readonly string[] {
  if (COMMAND_OPTIONS.has(keyword)) return [text.replace(/^[=\s]+/, '')]
  return keyword === 'proxyjump' ? [text.replace(/#.*/s, '').trimEnd()] : words
}
