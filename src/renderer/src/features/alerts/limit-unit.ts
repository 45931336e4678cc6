import type { AlertRule } from '#contract/health'

export type Limit = Pick<NonNullable<AlertRule['limit']>, 'value' | 'unit'>

/** Unit sizes, largest first. */
const SIZES: Partial<Record<Limit['unit'], Readonly<Record<string, number>>>> = {
  share: { share: 0.01 },
  ms: { min: 60_000, s: 1_000, ms: 1 },
  bytes: { gib: 2 ** 30, bytes: 2 ** 20, mb: 1e6 },
}

/**
 * Returns the unit in which a threshold is edited: the largest in which the value is an integer above 1, or else the
 * default unit.
 */
export function scaleOf({ value, unit }: Limit): { readonly name: string; readonly size: number } {
  const sizes = SIZES[unit] ?? {}
  const [name = unit, size = sizes[unit] ?? 1] =
    Object.entries(sizes).find(([, each]) => value > each && Number.isInteger(value / each)) ?? []
  return { name, size }
}
