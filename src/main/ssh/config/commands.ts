/** Finds the commands that a configuration runs on this machine, without running any of them. */
import type { HostCommand as Command } from '#contract/hosts'
import { NO, YES } from './match'
import { isNone, isOptionEnabled } from './options'
import type { TrackedLine, ParsedConfig } from './parser'

/** Returns the commands that run when the host's settings are resolved. */
export function resolvingCommands({ mentions }: ParsedConfig): readonly Command[] {
  return asCommands(
    'Match exec',
    mentions.filter(({ line, applies }) => line.keyword === 'match' && applies !== NO),
  )
}

/** Returns the commands that run on connecting, including lines that apply only if a `Match exec` succeeds. */
export function connectingCommands(reading: ParsedConfig): readonly Command[] {
  const hasLocal = reading.isGuess || isOptionEnabled(reading.options, 'permitlocalcommand')
  return [
    ...asCommands('ProxyCommand', candidateLines(reading, 'proxycommand', 'proxyjump')),
    ...asCommands('KnownHostsCommand', candidateLines(reading, 'knownhostscommand')),
    ...(hasLocal ? asCommands('LocalCommand', candidateLines(reading, 'localcommand')) : []),
  ]
}

/** Returns the lines of an option that may take effect: the first that certainly applies, and those before it. */
function candidateLines(
  { mentions, isGuess }: ParsedConfig,
  keyword: string,
  competingKeyword?: string,
): readonly TrackedLine[] {
  const lines = mentions.filter(
    ({ line, text, applies }) =>
      applies !== NO && (line.keyword === keyword || (line.keyword === competingKeyword && !isNone(text))),
  )
  const winner = lines.findIndex(({ applies }) => applies === YES)
  const candidates = isGuess || winner < 0 ? lines : lines.slice(0, winner + 1)
  return candidates.filter(({ line, text }) => line.keyword === keyword && !isNone(text))
}

/** Converts lines to commands. A line that was read twice is listed once. */
function asCommands(option: Command['option'], mentions: readonly TrackedLine[]): readonly Command[] {
  const commands = mentions.map(({ line, text }) => ({ option, text, file: line.file, line: line.number }))
  return [...new Map(commands.map((command) => [JSON.stringify(command), command])).values()]
}
