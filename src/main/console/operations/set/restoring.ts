/** A value that a run has replaced can be restored, even if it is the less durable one. Pure. */
import type { Assignment, PlannedSetting, Run } from '#contract/plans'
import { entryFor, whyRefused, type CatalogueEntry } from './catalogue'
import type { SetHook } from './hook'

/** The values that all members had before a plan, and that it changes. */
export const replacedIn = (settings: readonly Pick<PlannedSetting, 'name' | 'before' | 'after'>[]): Assignment[] =>
  [...Map.groupBy(settings, ({ name }) => name)].flatMap(([name, rows]) => {
    const [value, another] = new Set(rows.map(({ before }) => before))
    return value !== undefined && another === undefined && value !== rows[0]?.after ? { name, value } : []
  })

export const replacedBy = (runs: readonly Run[]): Assignment[] =>
  runs.flatMap(({ plan, state }) => (state === 'rolled-back' ? [] : replacedIn(plan.settings ?? [])))

export const isAmong = (replaced: readonly Assignment[], { name, value }: Assignment): boolean =>
  replaced.some((each) => each.name === name && each.value.toLowerCase() === value.toLowerCase())

/** Returns the hook without its objections to the durability of these values. */
export function restoring<Control, Facts>(
  hook: SetHook<Control, Facts>,
  replaced: readonly Assignment[] = [],
): SetHook<Control, Facts> {
  const unlessRestored = <Why extends { readonly kind: string }>(why: Why | null | undefined, change: Assignment) =>
    why?.kind === 'durability' && isAmong(replaced, change) ? null : (why ?? null)
  const entries = replaced.flatMap(({ name }): CatalogueEntry[] => {
    const entry = entryFor(hook.catalogue, name)
    if (typeof entry?.refused !== 'function') return []
    const refused = (value: string) => unlessRestored(whyRefused(hook.catalogue, { name, value }), { name, value })
    return [{ ...entry, names: new RegExp(`^${name.replaceAll('.', '\\.')}$`), refused }]
  })
  return {
    ...hook,
    catalogue: [...entries, ...hook.catalogue],
    whyNotDirection: (move) => unlessRestored(hook.whyNotDirection?.(move), { name: move.name, value: move.wanted }),
  }
}
