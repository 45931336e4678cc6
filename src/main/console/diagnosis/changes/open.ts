/** Joins the fingerprints to the other modules. */
import { prospectsOf } from '#core/observe'
import type { ClustersModule } from '../../clusters/module'
import { impactSubjectOf } from '../../clusters/placement'
import type { EnginesModule } from '../../engines/module'
import type { HostsModule } from '../../hosts/module'
import type { OperationsModule } from '../../operations/module'
import { runsForCommand } from '../../options'
import type { PlatformModule } from '../../platform/module'
import { Changes } from '.'

interface Needs {
  readonly platform: PlatformModule
  readonly clusters: ClustersModule
  readonly hosts: HostsModule
  readonly operations: OperationsModule
  readonly engines: EnginesModule
}

export function openChanges({ platform, clusters, hosts, operations, engines }: Needs): Changes {
  const { registry, live, placements, recorder, activeRecorder } = clusters
  const { log, nowMs, mode } = platform.options
  const isLive = !runsForCommand(mode)
  const stored = isLive ? recorder.history?.fingerprints : undefined
  return new Changes({
    log,
    nowMs,
    isLive,
    hosts: hosts.members,
    inspect: (...request) => engines.inspect(...request),
    operatorUserOf: (clusterId) => operations.settings.settings(clusterId).operatorUser,
    isAttached: (clusterId) => registry.get(clusterId)?.isManaged === false,
    takeTurn: () => platform.spareTime.takeTurn('changes'),
    async surveyOf(clusterId) {
      await clusters.polled()
      const rules = (await engines.engineOf(clusterId)?.loadReadiness?.())?.READINESS
      const subject = impactSubjectOf({ clusters: registry, live, placements }, clusterId)
      const moment = subject.isPaused ? { ...subject.moment, expected: [] } : subject.moment
      return { rules, moment, groups: prospectsOf(subject).groups }
    },
    load: (clusterId) => stored?.get(clusterId) ?? '',
    save: (clusterId, packed) => stored?.save(clusterId, packed),
    onParameterChanged: (clusterId, { atMs, nodeId }, sentence) =>
      activeRecorder?.event({ atMs, clusterId, nodeId, kind: 'parameter-changed', severity: 'info', sentence }),
  })
}
