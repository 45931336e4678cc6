/** Suggestions for the mistakes that Commander's own spelling check misses. */
import type { Command } from 'commander'
import { closestName } from '#core/base'

/** Returns a question such as "Did you mean …?" if the command's first argument resembles a subcommand. */
export function suggestSubcommand(command: Command): string | null {
  const typed = command.args[0]?.toLowerCase()
  if (typed === undefined || command.registeredArguments.length === 0) return null
  const similar = closestName(
    typed,
    command.commands.map((each) => each.name()),
  )
  return similar === undefined ? null : `Did you mean \`quorate ${command.name()} ${similar}\`?`
}

/** For a verb without its parent command, or a secret given as an option. `error` is Commander's message. */
export function suggestForUnknown(command: Command, error: string): string | null {
  const typed = /unknown (?:command|option) '([\w-]+)/.exec(error)?.[1]
  if (typed === undefined) return null
  if (command.options.some(({ long }) => long === `${typed}-file`))
    return `Put the value in a file, and use ${typed}-file FILE.`
  const forms = (command.parent === null ? command.commands : [])
    .filter(({ commands }) => commands.some((each) => each.name() === typed))
    .map((parent) => `\`quorate ${parent.name()} ${typed}\``)
  return forms.length === 0 ? null : `Did you mean ${forms.join(' or ')}?`
}
