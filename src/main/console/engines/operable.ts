/** Gives operations their handle on an attached cluster. */
import type { ClusterView } from '#contract/clusters'
import type { OperableCluster } from '../operations/ports'
import { removeVerb } from '../operations/remove'
import type { Roster } from '../operations/remove/hook'
import { rejoinVerb } from '../operations/repair/rejoin'
import { startVerb, withStartChecks } from '../operations/repair/start'
import { stopVerb } from '../operations/repair/stop'
import { restartVerb } from '../operations/restart'
import { setVerb } from '../operations/set'
import { withLookUp } from '../operations/set/look-up'
import type { Attachment } from './attach/attachment'
import { openControl, openNewcomer } from './control'
import { knownMembersOf } from './polling/membership'
import { sessionVerbs } from './sessions/verbs'
import { refusedIfUntested } from './untested-verbs'
import { untestedVersionWarnings } from './versions'

export interface ViewSource {
  readonly info: OperableCluster['info']
  readonly view: () => ClusterView
  readonly pollAll: () => Promise<unknown>
  readonly onRetired: (memberId: string) => void
}

const rosterOf = (current: () => Attachment, { onRetired }: ViewSource): Roster => ({
  members: () => knownMembersOf(current().record.membership),
  forget(memberId) {
    const lister = current().observed.forget(memberId)
    if (lister === null) onRetired(memberId)
    return lister
  },
})

/** `current` returns the cluster's attachment, which is replaced when its login changes. */
export async function operableCluster(current: () => Attachment, source: ViewSource): Promise<OperableCluster> {
  const { engine, record } = current()
  const operations = (await engine.loadOperations?.())?.OPERATIONS
  const own = operations?.verbs ?? []
  const find = (verbId: string) => own.find(({ id }) => id === verbId)
  const { restartHook, repairHook, setHook, readStart, readFiles, readLaunch, locate, facts } = operations ?? {}
  const start = startVerb(restartHook, repairHook)
  const shared = [
    withStartChecks(restartVerb(find('switchover'), restartHook), repairHook),
    start,
    stopVerb(find('switchover'), restartHook),
    ...(setHook ? [withLookUp(setVerb(setHook), setHook, operations?.lookUpSetting)] : []),
    ...(operations?.removeHook ? [removeVerb(operations.removeHook, rosterOf(current, source))] : []),
    ...(repairHook?.rejoin ? [rejoinVerb(repairHook.rejoin, start)] : []),
  ]
  const sessions = (await engine.loadSessions?.())?.SESSIONS
  const verbs = [...own, ...shared.filter(({ id }) => !find(id)), ...(sessions ? sessionVerbs(sessions) : [])]
  return {
    info: source.info,
    monitoringUser: record.target.auth?.user ?? null,
    // Host maintenance would send the hook's commands.
    ...(restartHook && !record.membership.untested && { restartHook }),
    ...(readStart && { readStart }),
    ...(readFiles && { readFiles }),
    ...(readLaunch && { readLaunch }),
    ...(repairHook && { repairHook }),
    ...(locate && { locate }),
    ...(operations?.addHook && { addHook: operations.addHook }),
    ...(facts?.syntax && { syntax: facts.syntax }),
    verbs: () =>
      Promise.resolve(
        (operations?.adaptVerbs?.(verbs, current().record.membership.members) ?? verbs).map(refusedIfUntested),
      ),
    warnings: (snapshot) => untestedVersionWarnings(engine, snapshot),
    maintenanceConditions: (snapshot, memberIds) => operations?.maintenanceConditions?.(snapshot, memberIds) ?? [],
    view: source.view,
    openNewcomer: (endpoint, logins, mayChange) => openNewcomer(current(), operations, endpoint, logins, mayChange),
    observe: () => source.pollAll().then(source.view),
    openControl: (memberId, logins, mayChange) =>
      openControl(current(), operations, memberId, logins, mayChange).control,
  }
}
