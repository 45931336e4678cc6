/** The documented JSON of a route (docs/reference/routes.md). */
import { needsConsole, type RouteStatus } from '#contract/routes'
import { formatInEnglish } from '#console/engines/messages'
import type { NameOf } from './records'

export const publicRoute = (route: RouteStatus, nameOf: NameOf) => ({
  name: route.name,
  clusterId: route.clusterId,
  cluster: nameOf(route.clusterId),
  service: route.service ?? null,
  to: route.to,
  group: route.group ?? null,
  maxLag: route.maxLag ?? null,
  fallback: route.fallback ?? false,
  split: route.split ?? {},
  listen: route.listen,
  http: route.http ?? false,
  check: route.check ?? true,
  host: route.host ?? null,
  serveAs: route.serveAs ?? null,
  callAs: route.callAs ?? null,
  isDeclared: route.isDeclared,
  enabled: route.enabled ?? true,
  state: route.state,
  error: route.problem && { ...route.problem, hint: route.problem.hint ?? null },
  reason: route.reasons.map(formatInEnglish).join(' '),
  isStale: route.isStale,
  failover: route.failover ?? null,
  needsConsole: route.failover === undefined ? null : needsConsole(route),
  targets: route.targets,
  traffic: route.traffic,
  proxy: route.proxy,
})
