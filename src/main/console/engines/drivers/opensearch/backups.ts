/** Snapshots count as backups, whether manual or created by a policy. */
import * as v from 'valibot'
import { localize, t } from '#core/base'
import { DriverError } from '../../connection/errors'
import { backupFinding, type BackupsReading, type EngineBackups } from '../../backups'
import { reasonOf } from '../../readiness'
import type { Api } from './api'
import { byName, line, listOf, request } from './responses'

const REPOSITORIES_MAX = 16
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
    'snapshots.snapshot snapshots.state snapshots.start_time_in_millis',
    v.object({ snapshots: listOf(v.object({ snapshot: line, state: line, start_time_in_millis: v.number() })) }),
  )

function unread(error: unknown): Pick<BackupsReading, 'error' | 'localized' | 'unchecked'> {
  const reason = reasonOf(error)
  const grant = error instanceof DriverError && error.connectionError.code === 'no-rights' ? GRANT : null
  return {
    ...localize({ error: reason }),
    unchecked: [{ code: 'snapshots', members: [], title: t`Snapshots`, ...localize({ reason }), grant }],
  }
}

async function readSnapshots(api: Api): Promise<BackupsReading> {
  // A read-only repository holds the snapshots of another cluster.
  const repositories = Object.entries(await api.get(REPOSITORIES))
    .filter(([, { type, settings }]) => type !== 'url' && settings?.readonly !== 'true')
    .slice(0, REPOSITORIES_MAX)
  const results = await Promise.allSettled(
    repositories.map(async ([name]) =>
      (await api.get(snapshotsIn(name), TIMEOUT_MS)).snapshots.map((each) => ({
        atMs: each.start_time_in_millis,
        detail: `${v.parse(line, name)}/${each.snapshot}`,
        state: each.state,
      })),
    ),
  )
  const ended = results
    .flatMap((each) => (each.status === 'fulfilled' ? each.value : []))
    .filter(({ state }) => state !== 'IN_PROGRESS')
    .sort((a, b) => b.atMs - a.atMs)
  const [newest, last] = [ended.find(({ state }) => state === 'SUCCESS'), ended[0]]
  const failure = results.find((each) => each.status === 'rejected')
  return {
    newest: newest ? { atMs: newest.atMs, detail: newest.detail } : null,
    recoverableUntil: null,
    findings:
      last === undefined || last === newest
        ? []
        : [
            backupFinding({
              code: 'snapshot-failed',
              severity: 'warning',
              title: t`The last snapshot is ${last.state}`,
              consequence: t`Some shards cannot be restored from it`,
              fix: `GET /_snapshot/${last.detail}`,
            }),
          ],
    ...(failure ? unread(failure.reason) : { unchecked: [] }),
  }
}

export const BACKUPS: EngineBackups<Api> = {
  tools: [],
  read: (context) =>
    context
      .onLeader(readSnapshots)
      .catch((error: unknown) => ({ newest: null, recoverableUntil: null, findings: [], ...unread(error) })),
}
