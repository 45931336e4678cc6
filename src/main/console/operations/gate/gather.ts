/** Gathers the situation in which effects are judged. It only reads. */
import type { Service } from '#contract/operation-settings'
import { t } from '#core/base'
import { reportsPosition, unreadHolderIds } from '#core/leadership'
import { withTimeoutOr } from '../../platform/time/with-timeout'
import { withNewcomer } from '../add/newcomer'
import { membersIn, ofKind, type Effect } from '../effects'
import type { OperationsPorts } from '../ports'
import { addressOf } from '../repair/address'
import { socketsScript } from '../restart/transition'
import { leaderFor } from '../repair/leader'
import { observationOf } from '../restart/readiness'
import type { Session } from '../session'
import { snapshotOf } from '../snapshot'
import type { Reason } from '../verb'
import { directoryOf } from './commands'
import { examine } from './examine'
import { parseProbe, probeScript, type Question } from './probe'
import type { Claim, Host, Server, Situation } from './situation'

export interface GatherPorts extends OperationsPorts {
  /** The space that runs on other clusters have yet to take, on the host of one of their members. */
  readonly claimsOf: (clusterId: string, memberId: string) => readonly Claim[]
}

export interface Gathering {
  /** A whole plan also has the addresses of its hosts checked. A watch reads only volumes, also those of a source. */
  readonly occasion: 'plan' | 'step' | 'watch'
  /** For each try to read a host. */
  readonly timeoutsMs: readonly number[]
}

async function ask(
  { session, ports }: { readonly session: Session; readonly ports: GatherPorts },
  service: Service,
  script: string,
  timeoutsMs: readonly number[],
): Promise<string | Reason> {
  for (const timeoutMs of timeoutsMs) {
    const asked = ports.shell(service, script, AbortSignal.timeout(2 * timeoutMs)).then(
      ({ output }): string | Reason => output,
      (error: unknown) => session.explain(error),
    )
    const answer = await withTimeoutOr(asked, timeoutMs, null)
    if (answer !== null) return answer
  }
  const { host } = service
  return { message: t`${host} did not respond in time.`, mayPass: true }
}

/** Without a primary, what a member lacks shows only beside the files of the others. */
function examinationOf(
  { cluster }: Session,
  { fleet }: GatherPorts,
  effects: readonly Effect[],
  occasion: Gathering['occasion'],
) {
  const starts = ofKind(effects, 'starts')
  const { moment } = cluster.view()
  const stoppedIds = starts.flatMap(({ memberId, rejoins }) =>
    rejoins || reportsPosition(observationOf(moment, memberId)) ? [] : memberId,
  )
  const isLed = (id: string): boolean => leaderFor(cluster.view(), id) !== null
  const otherIds = stoppedIds.some((id) => !isLed(id))
    ? unreadHolderIds(moment, fleet.leadershipOf(cluster.info.id))
    : []
  // The host of a retired member may be gone, and only a plan waits for it.
  const retiredIds = (occasion === 'plan' ? ofKind(effects, 'retires') : []).flatMap(({ memberId }) =>
    reportsPosition(observationOf(moment, memberId)) ? [] : memberId,
  )
  return { starts, fileIds: [...new Set([...stoppedIds, ...otherIds, ...retiredIds])] }
}

export async function gather(
  session: Session,
  ports: GatherPorts,
  effects: readonly Effect[],
  { occasion, timeoutsMs }: Gathering,
): Promise<Situation> {
  const { fleet } = ports
  const { id: clusterId } = session.cluster.info
  const { newcomer } = session.snapshot
  await fleet.settled(clusterId)
  // A run uses the host commands of its plan.
  const services = Object.fromEntries(
    Object.entries(withNewcomer(session.snapshot).services).map(([id, service]) => [session.ownId(id), service]),
  )

  async function readHost(memberId: string): Promise<Host> {
    const own = effects.filter((each) => membersIn(each)[0] === memberId)
    const servers =
      memberId === newcomer?.id ? fleet.serversBesideNew(clusterId, newcomer) : fleet.serversBeside(clusterId, memberId)
    const isItself = (each: Server): boolean => each.clusterId === clusterId && each.id === memberId
    const claims = servers.flatMap((each) =>
      each.clusterId === clusterId ? [] : ports.claimsOf(each.clusterId, each.id),
    )
    const has = (...kinds: Effect['kind'][]): boolean => ofKind(own, ...kinds).length > 0
    const paths = [
      ...[...ofKind(own, 'takes-space'), ...claims].map(({ path }) => path),
      ...servers.flatMap((each) => directoryOf(each) ?? []),
    ]
    const controlled = services[memberId]
    const view = withNewcomer({ ...session.snapshot, ...session.cluster.view() })
    // A container is found by its service, and shows nothing of the machine but its volumes.
    const isMachine = controlled?.daemon === undefined
    const question: Question = {
      addresses:
        isMachine && occasion === 'plan' && has('runs-commands')
          ? view.moment.expected.map(({ id }) => addressOf(view, id).host)
          : [],
      sockets: occasion === 'plan' && has('stops') && controlled ? socketsScript(controlled) : '',
      paths: has('takes-space', 'copies-from') ? [...new Set(paths)] : [],
      signatures:
        isMachine && occasion !== 'watch' && has('takes-space', 'reboots') ? await fleet.signatures() : new Map(),
    }
    const service = controlled ?? servers.find(isItself)?.service ?? servers.find((each) => each.service)?.service
    const isAsking = question.addresses.length + question.paths.length + question.signatures.size > 0
    if (service === undefined || !isAsking) return { servers, claims }
    const answer = await ask({ session, ports }, service, probeScript(question), timeoutsMs)
    return { servers, claims, reading: typeof answer === 'string' ? parseProbe(answer, question, servers) : answer }
  }

  const onHosts = ofKind(effects, 'runs-commands', 'takes-space', occasion === 'watch' ? 'copies-from' : 'reboots')
  const hostIds = [...new Set(onHosts.flatMap((each) => membersIn(each)[0] ?? []))]
  const takesOut = ofKind(effects, 'stops', 'replaces-data', 'reboots')
  const { canLose } = session.cluster.view().derivation.margin
  const mayStopWrites = takesOut.some((each) => (canLose ?? 0) < membersIn(each).length)
  const [hosts, dependents, lacksStore, starts] = await Promise.all([
    Promise.all(hostIds.map(async (id) => [id, await readHost(id)] as const)),
    mayStopWrites ? fleet.dependentsOf(clusterId) : [],
    ofKind(effects, 'reboots').length > 0 && fleet.lacksStore(clusterId),
    examine(session.cluster, ports, { ...examinationOf(session, ports, effects, occasion), services }),
  ])
  // Last, so that a slow host leaves no observation outdated. A bare host command may be sent while writes are paused.
  if (effects.some(({ kind }) => kind !== 'runs-commands' && kind !== 'starts')) await session.cluster.observe()
  return {
    cluster: withNewcomer({ ...snapshotOf(session.cluster, ports), services, ...(newcomer && { newcomer }) }),
    subject: fleet.subjectOf(clusterId),
    out: fleet.outIn(clusterId),
    routes: takesOut.length > 0 ? fleet.routesOf(clusterId) : [],
    dependents,
    lacksStore,
    hosts: new Map(hosts),
    starts,
  }
}
