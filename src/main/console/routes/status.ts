/** Describes a route from what its proxy and the resolver last reported. Pure. */
import type { PastRoute, Route, RouteErrorCode, RouteState, RouteStatus, RouteTarget } from '../../../contract/routes'
import type { Failure } from '../../../core/base'
import { assign, sharesOf } from './balancing'
import type { Server } from './configuration'
import { withRole, type Destination, type Resolution } from './ports'
import { isSameServer, type ProxyState, type ServerState } from './runtime'

/** A member that qualifies: its server, or why the proxy cannot have one. */
export interface Placement {
  readonly destination: Destination
  readonly server?: Server
  readonly refusal?: string
}

interface Findings {
  /** Null if the proxy does not run; undefined if that is unknown. */
  readonly state: ProxyState | null | undefined
  readonly problem: Failure<RouteErrorCode> | null
  readonly resolution: Resolution
  readonly placements: readonly Placement[]
  readonly file: string
}

const usedWeight = ({ isDisabled, failure, weight }: ServerState): number =>
  isDisabled || failure !== null ? 0 : weight

/** Shows what the proxy does, which is not what the resolver says while this console may not change it. */
function targetsOf(route: Route, { state, placements }: Findings): RouteTarget[] {
  const placementOf = (each: ServerState): Placement | undefined =>
    placements.find(({ server }) => server && isSameServer(each, server))
  const servers = (state?.servers ?? []).filter(
    (each) => (!each.isDisabled && each.weight > 0) || each.traffic.connections > 0,
  )
  const shares = sharesOf(
    route,
    servers.map((each) => ({ backend: each.backend, weight: usedWeight(each) })),
  )
  return [
    ...servers.map((each, i) => ({
      name: placementOf(each)?.destination.name ?? each.address,
      address: each.address,
      share: shares[i] ?? 0,
      problem: each.failure,
      traffic: each.traffic,
    })),
    ...placements.flatMap(({ destination: { name, address }, refusal }) =>
      refusal === undefined ? [] : { name, address, share: 0, problem: refusal, traffic: null },
    ),
  ]
}

function stateOf({ state, problem }: Findings): RouteState {
  if (state === undefined) return 'unknown'
  if (state === null) return problem === null ? 'stopped' : 'failed'
  if (state.limit === 0) return 'holding'
  return state.servers.some((each) => usedWeight(each) > 0) ? 'serving' : 'empty'
}

export function statusOf(route: Route, findings: Findings): Omit<RouteStatus, 'isDeclared'> {
  const { state, problem, resolution, file } = findings
  return {
    ...route,
    state: stateOf(findings),
    problem,
    reasons: resolution.reasons,
    isStale: resolution.isStale,
    targets: targetsOf(route, findings),
    traffic: state ? { ...state.traffic, connections: state.traffic.connections + state.formerSessions.length } : null,
    proxy: state ? { pid: state.masterPid, file } : null,
  }
}

/** `resolve` answers for the past moment. */
export function pastOf(route: Route, resolve: (route: Route) => Resolution): PastRoute {
  const { destinations, reasons, isStale } = resolve(route)
  const fallbacks = route.fallback === true ? resolve(withRole(route, 'primary')).destinations : null
  const assignments = assign(route, destinations ?? [], fallbacks ?? [])
  const shares = sharesOf(route, assignments)
  const targets = assignments.map(({ destination: { name, address } }, i) => ({
    name,
    address,
    share: shares[i] ?? 0,
    problem: null,
    traffic: null,
  }))
  return { clusterId: route.clusterId, reasons, isStale, targets }
}
