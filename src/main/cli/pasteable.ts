/** Commands that the user can paste, which reach the same console as the one that printed them. */
import type { Command } from 'commander'
import { commandLine } from '#contract/receivers'
import { oneLine } from '#core/base'
import { isFitted, paint, verbatim } from '../terminal/screen'
import { consoleFlags } from './running-console'

/** Everything before a `--` that is outside quotes. */
const BEFORE_OPERANDS = /^(?:'[^']*'|\\.|[^'\\])*?(?= -- |$)/

/** `command` is quoted for a POSIX shell. That of another program, such as an SQL statement, gets no flags. */
export function withConsoleFlags(command: string): string {
  const flags = command.startsWith('quorate ') ? commandLine(consoleFlags()) : ''
  return oneLine(command.replace(BEFORE_OPERANDS, (start) => `${start} ${flags}`.trimEnd()))
}

/** For a hint of the console that may end in a command. */
export const pasteableHint = (hint = ''): string => hint.replace(/(?<=: )quorate .+$/, withConsoleFlags)

export const pasteable = (command: string): string => paint('action', verbatim(withConsoleFlags(command)))

/** `pasteable` adds those of the console, and the cluster is among the arguments. */
const NOT_REPEATED = ['data', 'server', 'token-file', 'server-ca', 'cluster', 'wide']

/** A top-level command as it was given, with one more flag. Its options must hold no secret. */
export function repeatedWith(command: Command, flag: string): string {
  const options = command.options
    .filter((option) => !NOT_REPEATED.includes(option.name()))
    .flatMap((option) =>
      [(command.getOptionValue(option.attributeName()) as unknown) ?? []]
        .flat()
        .flatMap((value) => [`--${option.name()}`, ...(typeof value === 'string' ? [value] : [])]),
    )
  const { args } = command
  const words = args.some((each) => each.startsWith('-'))
    ? [...options, flag, '--', ...args]
    : [...args, ...options, flag]
  return pasteable(commandLine(['quorate', command.name(), ...words]))
}

/** After a colon, with no prose behind it. These commands take the flags of any console. */
const LAST_COMMAND =
  /(?<=: )quorate (?:plan|apply|operations|maintenance|resolve|cluster|sessions|logs) (?:'[^'\n]*'|[^'\n,.;]|[,.](?=\S))*$/

/** The lines after one that ends in a colon. */
const LINES_TO_PASTE = /(?<=:\n)[^]+/

/** For advice from a console, which does not know how it was reached. Pipes and JSON get it unchanged. */
export const endingPasteably = (advice: string): string =>
  isFitted() ? advice.replace(LAST_COMMAND, pasteable).replace(LINES_TO_PASTE, verbatim) : advice
