import { defineStore } from 'pinia'
import { computed, onScopeDispose, shallowReactive, toValue, type MaybeRefOrGetter } from 'vue'
import { fuzzyFilter } from './fuzzy'

export interface Command {
  /** Stable dotted id, such as `cluster.rename`. */
  readonly id: string
  readonly text: string
  /** Name of the page or cluster that the command belongs to, shown beside it. */
  readonly group: string
  /** Shortcut to display, such as "Mod+Shift+P". It is not bound; use `useKeys` for that. */
  readonly keys?: string
  readonly words?: string
  readonly danger?: boolean
  /** Listed after all other commands, however well it matches. For the Learn pages. */
  readonly ranksLast?: boolean
  run(): void
}

const NAME_CHARACTERS_MIN = 4
const textOf = ({ text, group, words = '' }: Command): string => `${text} ${group} ${words}`.toLocaleLowerCase()

/**
 * Returns the commands that match a query, in display order. If the query spells the start of a command that ranks
 * last, commands that match only by scattered letters are dropped: "theory" and Enter must not run one of those.
 */
export function findCommands(query: string, commands: readonly Command[]): readonly Command[] {
  const found = fuzzyFilter(query, commands, textOf)
  const first = found.filter(({ ranksLast }) => !ranksLast)
  const last = found.filter(({ ranksLast }) => ranksLast)
  const typed = query.trim().toLocaleLowerCase()
  const isNamed = typed.length >= NAME_CHARACTERS_MIN && last.some((command) => textOf(command).startsWith(typed))
  const hasWords = (command: Command): boolean => typed.split(/\s+/).every((word) => textOf(command).includes(word))
  return [...(isNamed ? first.filter(hasWords) : first), ...last]
}

/** The commands of the command palette. */
export const usePalette = defineStore('palette', () => {
  const sources = shallowReactive(new Set<MaybeRefOrGetter<readonly Command[]>>())
  const commands = computed(() => [...sources].flatMap((source) => toValue(source)))
  return { sources, commands }
})

/** Registers commands in the palette for the lifetime of the component. */
export function useCommands(commands: MaybeRefOrGetter<readonly Command[]>): void {
  const palette = usePalette()
  palette.sources.add(commands)
  onScopeDispose(() => palette.sources.delete(commands))
}
