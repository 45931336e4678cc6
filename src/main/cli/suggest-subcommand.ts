/** Suggests a subcommand where a mistyped one would pass for the name of a cluster. */
import type { Command } from 'commander'

const EDITS_MAX = 2

/** Whether at most `edits` insertions, deletions, replacements or swaps turn one text into the other. */
function isWithin(edits: number, one: string, other: string): boolean {
  if (one === other) return true
  if (one[0] === other[0]) return isWithin(edits, one.slice(1), other.slice(1))
  if (edits === 0) return false
  const skips = [[1, 0], [0, 1], [1, 1], ...(one[0] === other[1] && one[1] === other[0] ? [[2, 2]] : [])]
  return skips.some(([here, there]) => isWithin(edits - 1, one.slice(here), other.slice(there)))
}

/** Returns a question such as "Did you mean …?" if the command's first argument resembles a subcommand. */
export function suggestSubcommand(command: Command): string | null {
  const typed = command.args[0]?.toLowerCase()
  if (typed === undefined || command.registeredArguments.length === 0) return null
  for (let edits = 0; edits <= Math.min(EDITS_MAX, typed.length / 3); edits++) {
    const similar = command.commands.find((each) => isWithin(edits, typed, each.name()))
    if (similar !== undefined) return `Did you mean \`quorate ${command.name()} ${similar.name()}\`?`
  }
  return null
}
