/** Finds a member's data directory on its host, also while the server is down, and tells how it would start. */
import type { ControlledService } from '#contract/operation-settings'
import type { ClusterSnapshot } from '#console/operations/verb'
import { launchOf } from '#console/operations/deployment'
import { agreementScript, disagreementIn, factsOf, namedDirectory } from '#console/operations/member-facts'
import { asOwner, hostOf } from './host'
import type { Named, PgContext } from './server'

/** pg_control begins with the system identifier, so no program of PostgreSQL has to be found. */
export const DESCRIBE_DIRECTORY = asOwner(
  'echo $(od -An -tu8 -N8 global/pg_control; ls standby.signal; kill -0 "$(head -n 1 postmaster.pid)" && echo running)',
)
const DIRECTORY_OPTION = /(?:\s-D\s*|--pgdata[= ]|PGDATA=)(?:'(\/[^']*)'|"(\/[^"]*)"|(\/[^\s;&|'"]*))/g

export interface DataDirectory {
  readonly path: string
  readonly startsAsStandby: boolean
}

const distinct = (paths: readonly string[]): string[] => [...new Set(paths.map((path) => path.replace(/\/+$/, '')))]

export const directoriesInCommands = (service: ControlledService): string[] =>
  distinct(
    Array.from(`${launchOf(service)} ${service.stop}`.matchAll(DIRECTORY_OPTION), (match) => match.slice(1).join('')),
  )

/**
 * Unless the user or the server has named the directory, those in its host commands and those of the other members are
 * tried. One counts if it holds this cluster's data, and cannot be that of a member that responds. Null if none or
 * several do. Throws if its sources name different ones.
 */
export async function findDataDirectory(
  context: PgContext,
  cluster: ClusterSnapshot,
  member: Named,
  service: ControlledService,
): Promise<DataDirectory | null> {
  const [{ moment, lastResponses = [] }, subject] = [cluster, { cluster, member, service }]
  const reports = [...moment.observations, ...lastResponses].filter(({ extras }) => 'data_directory' in extras)
  const pathsOf = (some: typeof reports): string[] => some.map(({ extras }) => String(extras['data_directory']))
  const named = namedDirectory(subject)
  const responding = reports.filter((each) => moment.observations.includes(each))
  const paths = named === undefined ? distinct([...directoriesInCommands(service), ...pathsOf(responding)]) : [named]
  const versionNumber =
    parseInt(reports.map(({ version }) => version).find((each) => typeof each === 'string') ?? '0') * 10_000
  const agreement = agreementScript(factsOf(subject).dataDir)
  const check = agreement && `\n${asOwner(agreement)} 2>&1`
  const script = paths.map(
    (pgdata, at) =>
      `${hostOf(member, { ...service, pgdata }, versionNumber).preamble}${check}\necho "directory ${at} $(${DESCRIBE_DIRECTORY})"`,
  )
  const { output } = await context.shell(member.id, ['exec 2>/dev/null', ...script].join('\n'))
  const disagreement = disagreementIn(output, member.name)
  if (disagreement !== null) throw disagreement
  const [found, another] = paths.flatMap((path, at): DataDirectory[] => {
    const [systemId, ...marks] = new RegExp(`^directory ${at} (.*)`, 'm').exec(output)?.[1]?.split(' ') ?? []
    const startsAsStandby = marks.includes('standby.signal')
    const mayBeAnother =
      named === undefined &&
      marks.includes('running') &&
      pathsOf(responding.filter(({ groups }) => (groups[0]?.role === 'standby') === startsAsStandby)).includes(path)
    const isOfCluster = reports.some(({ extras }) => extras['system_identifier'] === systemId)
    return isOfCluster && !mayBeAnother ? [{ path, startsAsStandby }] : []
  })
  return another === undefined ? (found ?? null) : null
}
