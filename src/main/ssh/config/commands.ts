/** What a configuration runs on this machine, found without running any of it. */
import type { HostCommand as Command } from '../../../contract/hosts'
import { NO, YES } from './match'
import { isNone, isOn } from './options'
import type { Mention, Reading } from './reader'

/** Returns what runs when the host's settings are looked up. */
export function resolvingCommands({ mentions }: Reading): readonly Command[] {
  return asCommands(
    'Match exec',
    mentions.filter(({ line, applies }) => line.keyword === 'match' && applies !== NO),
  )
}

/** Returns what runs when the host is connected to. Lines that apply only if a `Match exec` succeeds are among it. */
export function connectingCommands(reading: Reading): readonly Command[] {
  const hasLocal = reading.isGuess || isOn(reading.options, 'permitlocalcommand')
  return [
    ...asCommands('ProxyCommand', contenders(reading, 'proxycommand', 'proxyjump')),
    ...asCommands('KnownHostsCommand', contenders(reading, 'knownhostscommand')),
    ...(hasLocal ? asCommands('LocalCommand', contenders(reading, 'localcommand')) : []),
  ]
}

/** Returns the lines of an option that may win: the first that surely applies, and those in front of it. */
function contenders({ mentions, isGuess }: Reading, keyword: string, rival?: string): readonly Mention[] {
  const lines = mentions.filter(
    ({ line, text, applies }) =>
      applies !== NO && (line.keyword === keyword || (line.keyword === rival && !isNone(text))),
  )
  const winner = lines.findIndex(({ applies }) => applies === YES)
  const able = isGuess || winner < 0 ? lines : lines.slice(0, winner + 1)
  return able.filter(({ line, text }) => line.keyword === keyword && !isNone(text))
}

/** A line that was read twice is told once. */
function asCommands(option: Command['option'], mentions: readonly Mention[]): readonly Command[] {
  const commands = mentions.map(({ line, text }) => ({ option, text, file: line.file, line: line.number }))
  return [...new Map(commands.map((command) => [JSON.stringify(command), command])).values()]
}
