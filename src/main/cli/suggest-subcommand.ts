/** Suggests a subcommand where a mistyped one would pass for the name of a cluster. */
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
