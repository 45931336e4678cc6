import type { Sees } from '#contract/define'
import { isSameName } from '#core/base'
import type { Caller } from '#wire/handlers'

/** A caller's scope, for handlers whose result the guard cannot filter alone. */
export const seenBy =
  ({ clusters }: Caller, describe: (clusterId: string) => { readonly name: string } | null | undefined): Sees =>
  (id) =>
    clusters?.some((name) => isSameName(name, describe(id ?? '')?.name ?? '')) ?? true
