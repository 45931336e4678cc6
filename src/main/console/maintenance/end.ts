/** The tasks that bring a host back. They wait for as long as the request allows. */
import type { MaintainedMember } from '#contract/maintenance'
import type { Service } from '#contract/operation-settings'
import type { Explanation } from '#contract/plans'
import { CatchUp } from '#core/observe'
import { waitUntil } from '../platform/time/wait'
import { withTimeoutOr } from '../platform/time/with-timeout'
import { namesOf } from '../operations/members'
import { responds } from '../operations/restart/readiness'
import { isUnitBusy } from '../operations/restart/transition'
import { errorText, joined, listedNames, t } from '#core/base'
import type { MaintenancePorts } from './ports'
import { about, type Share } from './share'
import { SETTLING, type Task } from './work'

/** A host that is shutting down still accepts SSH for a while. */
const IS_UP = '[ "$(systemctl is-system-running 2>/dev/null)" != stopping ]'
const SSH_TIMEOUT_MS = 5_000
/** A member that the host starts by itself may be recovering meanwhile. */
const START_REFUSED_MS = 60_000

/** The alerts of a host, such as on its load while it boots, take a minute. */
const ALERTS_RESOLVE_MS = 90_000

const ranBefore = ({ members }: Share): MaintainedMember[] => members.filter(({ wasRunning }) => wasRunning)

async function whyDown(service: Service, { shell }: MaintenancePorts): Promise<Explanation | null> {
  const asked = shell(service, IS_UP, AbortSignal.timeout(SSH_TIMEOUT_MS)).then(
    ({ exitCode }) => (exitCode === 0 ? null : t`The host is shutting down.`),
    errorText,
  )
  const why = await withTimeoutOr(asked, SSH_TIMEOUT_MS, t`SSH is not responding.`)
  return why === null ? null : { message: joined(t`${service.host} is not back up.`, why) }
}

const isStarting = async (service: Service | undefined, { shell }: MaintenancePorts): Promise<boolean> =>
  service !== undefined &&
  isUnitBusy((script) => shell(service, script, AbortSignal.timeout(SSH_TIMEOUT_MS)), service).catch(() => false)

export function endTasks(host: string, shares: readonly Share[], ports: MaintenancePorts): Task[] {
  const serviceOf = ({ clusterId, id }: MaintainedMember): Service | undefined => ports.serviceOf(clusterId, id)
  const [service] = shares.flatMap(ranBefore).flatMap((each) => serviceOf(each) ?? [])
  const ssh: Task[] = [service ?? []]
    .flat()
    .map((each) => ({
      title: t`Wait until ${host} accepts SSH connections`,
      run: (work) => work.until(() => whyDown(each, ports), Infinity),
    }))
  const start = (share: Share, member: MaintainedMember): Task => {
    const { id, name, checked } = member
    const runs = async (): Promise<boolean> => responds((await share.cluster.observe()).moment, id)
    const starting = { message: t`${name} is starting.` }
    return {
      title: about(share.info.name, t`Start ${name}, unless it is already running`),
      isIndependent: true,
      async run(work) {
        await work.until(
          async () => ((await isStarting(serviceOf(member), ports)) && !(await runs()) ? starting : null),
          Infinity,
        )
        await work.operate(
          share,
          async () =>
            (await runs()) ? null : share.draft(share.info.isManaged ? 'restart' : 'start', { member: id }, checked),
          share.info.isManaged ? Infinity : START_REFUSED_MS,
        )
      },
    }
  }
  const progress = new Map<string, CatchUp>()
  async function whyBehind(share: Share): Promise<Explanation | null> {
    const view = await share.cluster.observe()
    const behind = ranBefore(share).filter(({ clusterId, id }) => {
      const own = progress.get(`${clusterId} ${id}`) ?? new CatchUp(id)
      progress.set(`${clusterId} ${id}`, own)
      return !own.isComplete(view)
    })
    const [names, silent] = [namesOf(behind), namesOf(behind.filter(({ id }) => !responds(view.moment, id)))]
    const message = silent ? t`No response from ${listedNames(silent)}.` : t`Not caught up yet: ${listedNames(names)}.`
    return names ? { message: about(share.info.name, message) } : null
  }
  return [
    ...ssh,
    ...shares.flatMap((share) =>
      ranBefore(share).flatMap((each) => (share.info.isManaged || serviceOf(each)?.start ? start(share, each) : [])),
    ),
    {
      title: t`Wait until all members have caught up`,
      async run(work) {
        const caughtUp = (): Promise<void> =>
          work.until(async () => (await Promise.all(shares.map(whyBehind))).find(Boolean) ?? null, Infinity)
        await caughtUp()
        // An alert resolves some time after its cause, and would notify if its silence ended before that.
        const isAlerting = ({ clusterId, id }: MaintainedMember): boolean =>
          ports.hasSilencedAlert(clusterId, id, work.entry.startedAtMs)
        await waitUntil(() => !shares.flatMap(ranBefore).some(isAlerting), {
          ...SETTLING,
          timeoutMs: ALERTS_RESOLVE_MS,
          signal: work.signal,
        })
        await caughtUp()
      },
    },
  ]
}
