import { defineStore } from 'pinia'
import { computed, onScopeDispose, shallowReactive, toValue, type MaybeRefOrGetter } from 'vue'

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
  run(): void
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
