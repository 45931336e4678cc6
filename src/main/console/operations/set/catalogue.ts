/** Which settings `set` changes, and why it refuses the others. Pure. */
import type { Assignment } from '#contract/plans'
import { t, type Translations } from '#core/base'

const REASONS = {
  secret: t`It is a secret, and plans, journals and the server’s log would record it.`,
  address: t`It is an address, and a wrong one cuts off clients or members.`,
  path: t`It is a path, and a wrong one can keep the server from starting.`,
  login: t`It decides who can log in, and a wrong value can lock out clients and Quorate.`,
  tls: t`It configures TLS, and a wrong value can lock out clients or keep the server from starting.`,
  library: t`It loads a library, and a missing one can lock out clients or keep the server from starting.`,
  command: t`It is a command that the server runs.`,
  durability: t`It decides which acknowledged writes survive a failure.`,
  irreversible: t`Restoring the old value would not undo its effect.`,
  'cuts-off': t`This value would cut off clients or members.`,
  overridden: t`A value that is set elsewhere would override it.`,
  restart: t`It needs a restart, and Quorate changes only the dynamic settings of this engine.`,
  unlisted: t`It is not in the catalogue of settings that are safe to change this way.`,
} as const satisfies Record<string, Translations>

export type RefusalKind = keyof typeof REASONS

/** Why a setting is left to the user, who gets the commands to change it by hand. */
export interface Refused {
  readonly kind: RefusalKind
  /** The particulars, in whole sentences. They replace the general reason of the kind. */
  readonly detail?: Translations
}

export interface CatalogueEntry {
  /** Whole names, as `named` of engines/readiness matches them. */
  readonly names: RegExp
  /** Omitted if the settings can be changed. A function judges the value as it was typed, and accepts it with null. */
  readonly refused?: RefusalKind | Refused | ((value: string) => Refused | null)
  /** Shown in the plan. */
  readonly warning?: Translations
  /** The same, unless the value turns the setting off. */
  readonly warningIfOn?: Translations
}

/** The first entry that matches a name decides. A name without one is refused as `unlisted`. */
export type Catalogue = readonly CatalogueEntry[]

export const entryFor = (catalogue: Catalogue, name: string): CatalogueEntry | undefined =>
  catalogue.find(({ names }) => names.test(name))

/** True if the catalogue accepts at least some values. Only then may a value be recorded or shown. */
export function isSettable(catalogue: Catalogue, name: string): boolean {
  const entry = entryFor(catalogue, name)
  return entry !== undefined && (entry.refused === undefined || typeof entry.refused === 'function')
}

/** Null if the catalogue accepts it. The members may still refuse it. */
export function whyRefused(catalogue: Catalogue, { name, value }: Assignment): Refused | null {
  const { refused } = entryFor(catalogue, name) ?? { refused: 'unlisted' }
  if (typeof refused === 'function') return refused(value)
  return typeof refused === 'string' ? { kind: refused } : (refused ?? null)
}

export function warningsFor(catalogue: Catalogue, { name, value }: Assignment): Translations[] {
  const { warning = [], warningIfOn = [] } = entryFor(catalogue, name) ?? {}
  return [warning, /^(0|off|no|false)$/i.test(value) ? [] : warningIfOn].flat()
}

export const reasonFor = ({ kind, detail }: Refused): Translations => detail ?? REASONS[kind]
