import type { Sees } from '#contract/define'
import { reaches, type Caller } from '#wire/handlers'

type Describe = (clusterId: string) => { readonly name: string } | null | undefined

/** A caller's scope, for handlers whose result the guard cannot filter alone. */
export const seenBy =
  (caller: Caller, describe: Describe): Sees =>
  (id) =>
    reaches(caller, id ?? '', describe(id ?? '')?.name)

/** The present names of a limited caller's clusters. */
export const namesSeenBy = ({ clusters, clusterIds }: Caller, describe: Describe): string[] => [
  ...(clusterIds ?? []).flatMap((id) => describe(id)?.name ?? []),
  ...(clusters ?? []),
]
