/** Snapshots count as backups, whether manual or created by a policy, for the indices that they hold. */
import * as v from 'valibot'
import type { ReadinessFinding } from '#contract/readiness'
import { localize, t } from '#core/base'
import { DriverError } from '../../connection/errors'
import { backupFinding, type BackupsReading, type EngineBackups } from '../../backups'
import { reasonOf } from '../../readiness'
import type { Api } from './api'
import { byName, line, listOf, request } from './responses'
import { indicesMissingFrom, newestBackup, type Index, type Snapshot } from './snapshot-coverage'

const REPOSITORIES_MAX = 16
const NAMED_INDICES_MAX = 5
/** Less than the limit of the whole read, so that a slow repository does not hide the others. */
const TIMEOUT_MS = 6_000
const GRANT = '"cluster_permissions": ["cluster:admin/repository/get", "cluster:admin/snapshot/get"]'

const REPOSITORIES = request(
  '/_snapshot',
  '*.type *.settings.readonly',
  byName(v.object({ type: line, settings: v.optional(v.object({ readonly: v.optional(v.unknown()) })) })),
)
const snapshotsIn = (repository: string) =>
  request(
    `/_snapshot/${encodeURIComponent(repository)}/_all?ignore_unavailable=true`,
    'snapshots.snapshot snapshots.state snapshots.start_time_in_millis snapshots.indices',
    v.object({
      snapshots: listOf(
        v.object({ snapshot: line, state: line, start_time_in_millis: v.number(), indices: listOf(v.string()) }),
      ),
    }),
  )

const indexSchema = v.object({
  state: line,
  settings: v.object({ index: v.object({ creation_date: line, store: v.optional(v.object({ type: line })) }) }),
})
const INDICES = request(
  '/_cluster/state/metadata?local=true',
  'metadata.indices.*.state metadata.indices.*.settings.index.creation_date metadata.indices.*.settings.index.store.type',
  v.object({ metadata: v.optional(v.object({ indices: byName(indexSchema) }), {}) }),
)
/** The engine's own indices. Those of a data stream begin with `.ds-`. */
const INTERNAL = /^(\.ds-)?(\.(?!ds-)|ilm-history-|top_queries-|security-auditlog-)/

/** Returns those that need a snapshot. One that is mounted from a snapshot has it. */
const readIndices = async (api: Api): Promise<Index[]> =>
  Object.entries((await api.get(INDICES, TIMEOUT_MS)).metadata.indices).flatMap(([name, { state, settings }]) =>
    state !== 'open' || INTERNAL.test(name) || settings.index.store?.type.endsWith('snapshot')
      ? []
      : { name, createdAtMs: Number(settings.index.creation_date) },
  )

function unread(error: unknown): Pick<BackupsReading, 'error' | 'localized' | 'unchecked'> {
  const reason = reasonOf(error)
  const grant = error instanceof DriverError && error.connectionError.code === 'no-rights' ? GRANT : null
  return {
    ...localize({ error: reason }),
    unchecked: [{ code: 'snapshots', members: [], title: t`Snapshots`, ...localize({ reason }), grant }],
  }
}

interface Listing {
  readonly name: string
  /** Those that have ended, newest first. */
  readonly snapshots: readonly (Snapshot & { readonly state: string })[]
  readonly failure?: unknown
}

const newestFirst = (one: Snapshot, other: Snapshot): number => other.atMs - one.atMs
const successful = ({ snapshots }: Listing): Snapshot[] => snapshots.filter(({ state }) => state === 'SUCCESS')

async function list(api: Api, repository: string): Promise<Listing> {
  const name = v.parse(line, repository)
  try {
    const snapshots = (await api.get(snapshotsIn(repository), TIMEOUT_MS)).snapshots
      .filter(({ state }) => state !== 'IN_PROGRESS')
      .map(({ snapshot, start_time_in_millis: atMs, ...rest }) => ({ ...rest, atMs, detail: `${name}/${snapshot}` }))
    return { name, snapshots: snapshots.sort(newestFirst) }
  } catch (failure) {
    return { name, snapshots: [], failure }
  }
}

function failedSnapshots(listings: readonly Listing[]): ReadinessFinding[] {
  const failed = listings.flatMap(({ snapshots: [last] }) => (last && last.state !== 'SUCCESS' ? last : []))
  return failed
    .slice(0, 1)
    .map(({ state }) =>
      backupFinding({
        code: 'snapshot-failed',
        severity: 'warning',
        title: t`The last snapshot has the status ${state}`,
        consequence: t`Some shards cannot be restored from this snapshot`,
        fix: failed.map(({ detail }) => `GET /_snapshot/${detail}`).join('\n'),
      }),
    )
}

function missingIndices(names: readonly string[]): ReadinessFinding {
  const shown = [...names.slice(0, NAMED_INDICES_MAX), ...(names.length > NAMED_INDICES_MAX ? ['…'] : [])]
  const indices = v.parse(line, shown.join(', '))
  return backupFinding(
    {
      code: 'indices-without-snapshot',
      severity: 'warning',
      title: t`No recent snapshot includes ${indices}`,
      consequence: t`The current data in these indices cannot be restored`,
      fix: '# add them to a snapshot policy, and run it',
    },
    { indices },
  )
}

/** Snapshots from `recentMs` on are recent. */
async function readSnapshots(api: Api, recentMs: number): Promise<BackupsReading> {
  // A read-only repository holds the snapshots of another cluster.
  const names = Object.entries(await api.get(REPOSITORIES))
    .flatMap(([name, { type, settings }]) => (type !== 'url' && settings?.readonly !== 'true' ? name : []))
    .slice(0, REPOSITORIES_MAX)
  const [indices, listings] = await Promise.all([
    names.length > 0 ? readIndices(api) : [],
    Promise.all(names.map((name) => list(api, name))),
  ])
  const all = listings.flatMap(successful).sort(newestFirst)
  const [newest, recent] = [newestBackup(all, indices), all.filter(({ atMs }) => atMs >= recentMs)]
  const failed = listings.find(({ failure }) => failure)
  // Without any recent snapshot, all are missing, which the age of the backup says.
  const isPartial = !failed && recent.length > 0 && (newest?.atMs ?? -Infinity) < recentMs
  const missing = isPartial ? indicesMissingFrom(recent, indices) : []
  const repositories = (listings.length > 1 ? listings : []).flatMap((listing) => {
    const { name, snapshots, failure } = listing
    const own = {
      name,
      newest: newestBackup(successful(listing), indices),
      fix: `GET /_snapshot/${encodeURIComponent(name)}/_all`,
    }
    if (failure) return { ...own, ...localize({ error: reasonOf(failure) }) }
    // One that only ever got a part, such as searchable snapshots, is not meant as a backup.
    return own.newest === null && snapshots.length > 0 ? [] : own
  })
  return {
    newest,
    recoverableUntil: null,
    repositories,
    findings: [...failedSnapshots(listings), ...(missing.length > 0 ? [missingIndices(missing)] : [])],
    ...(failed ? unread(failed.failure) : { unchecked: [] }),
  }
}

export const BACKUPS: EngineBackups<Api> = {
  tools: [],
  read: (context) =>
    context
      .onLeader((api) => readSnapshots(api, context.nowMs - context.maxAgeMs))
      .catch((error: unknown) => ({ newest: null, recoverableUntil: null, findings: [], ...unread(error) })),
}
