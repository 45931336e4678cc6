/** Reads the settings of a cluster's members, each over a connection of its own. */
import type { Unchecked } from '#contract/readiness'
import type { Service } from '#contract/operation-settings'
import { localize, t, TextError, textOf, type Result } from '#core/base'
import type { ClusterMoment, ExpectedMember } from '#core/observation'
import type { GroupProspect } from '#core/observe'
import type { Inspection } from '../control'
import type { EngineReadiness } from '../engine'
import { ALL_SETTINGS, reasonOf, Sheet, type Gap, type Member } from '.'
import { membersOf } from './members'
import { DeniedError } from '../connection/denial'

const MEMBER_TIMEOUT_MS = 15_000
const HOST_TIMEOUT_MS = 4_000
const MEMBERS_AT_ONCE = 8

export interface SurveyPorts {
  inspect(clusterId: string, nodeId: string, signal: AbortSignal, read: Inspection<unknown, void>): Promise<void>
  operatorUserOf(clusterId: string): string | null
  readonly hosts: {
    serviceOf(clusterId: string, nodeId: string): Service | null | undefined
    read(
      service: Service,
      script: string,
      options: { readonly signal: AbortSignal; readonly timeoutMs: number },
    ): Promise<Result<{ readonly exitCode: number | null; readonly output: string }>>
  }
}

export interface Survey {
  readonly rules: EngineReadiness | undefined
  readonly moment: ClusterMoment
  readonly groups: readonly GroupProspect[]
  /** By member: the gaps of the last check, unless denied reads are to be tried again. */
  readonly earlier: ReadonlyMap<string, readonly Gap[]> | undefined
  readonly signal: AbortSignal
}

/** Never throws. */
export async function readMember(
  ports: SurveyPorts,
  survey: Survey,
  { id, witness }: Pick<ExpectedMember, 'id' | 'witness'>,
): Promise<Sheet> {
  const { rules, moment, groups, earlier } = survey
  const observation = moment.observations.find(({ nodeId }) => nodeId === id)
  const sheet = new Sheet(earlier?.get(id))
  if (witness || observation?.isUnpolled || observation?.groups[0]?.role === 'witness') return sheet
  const deadline = new AbortController()
  const timer = setTimeout(() => deadline.abort(), MEMBER_TIMEOUT_MS)
  const signal = AbortSignal.any([survey.signal, deadline.signal])
  const service = ports.hosts.serviceOf(moment.clusterId, id)
  async function onHost(script: string): Promise<string> {
    if (!service) throw new TextError(t`This check needs access to the host.`)
    if (service.container) throw new TextError(t`Quorate does not read files inside a container.`)
    const ran = await ports.hosts.read(service, script, { signal, timeoutMs: HOST_TIMEOUT_MS })
    if (!ran.ok && ran.error.code === 'login-rejected') throw new DeniedError(textOf(ran.error, 'message'))
    if (!ran.ok) throw new TextError(textOf(ran.error, 'message'))
    if (ran.value.exitCode === 0) return ran.value.output
    // The rest of the output may be a file with passwords.
    const denial = /^quorate: (no permission.*)/m.exec(ran.value.output)?.[1]
    throw denial ? new DeniedError(denial) : new TextError(t`A file on the host cannot be read.`)
  }
  try {
    if (observation?.reachability !== 'ok')
      throw new TextError((observation && textOf(observation, 'reason')) ?? t`The member has not been polled.`)
    const about = {
      observation,
      onHost,
      operatorUser: ports.operatorUserOf(moment.clusterId),
      start: service?.start ?? '',
      isLeader: groups.some((it) => it.leaderId === id),
    }
    // Polls may go on over an old session after the password has changed.
    const done = await sheet.attempt({ ...ALL_SETTINGS, code: 'member', grant: null }, async () => {
      if (rules)
        await ports.inspect(moment.clusterId, id, signal, async (control, member) => {
          await rules.read({ ...about, ...member, control }, sheet)
          sheet.certificate = member.certificate()
        })
      return sheet
    })
    // A read that has timed out may still write to its sheet.
    return done ?? Object.assign(new Sheet(), { gaps: sheet.gaps.filter(({ code }) => code === 'member') })
  } catch (error) {
    sheet.gaps.push({ ...ALL_SETTINGS, code: 'unreachable', grant: null, ...localize({ reason: reasonOf(error) }) })
    return sheet
  } finally {
    clearTimeout(timer)
  }
}

/** Works on a few members at a time. */
export async function forEachMember<Item>(
  members: readonly Item[],
  read: (member: Item) => Promise<void>,
): Promise<void> {
  const queue = members.values()
  const work = async (): Promise<void> => {
    for (const member of queue) await read(member)
  }
  await Promise.all(Array.from({ length: MEMBERS_AT_ONCE }, work))
}

/** Never throws. */
export async function readMembers(ports: SurveyPorts, survey: Survey): Promise<Member[]> {
  const read = survey.moment.expected.map((each) => ({ ...each, name: each.name || each.id, sheet: new Sheet() }))
  await forEachMember(read, async (member) => {
    member.sheet = await readMember(ports, survey, member)
  })
  return membersOf(read, survey.rules?.isUniform ? [] : survey.groups)
}

export function uncheckedOf(members: readonly Pick<Member, 'name' | 'sheet'>[]): Unchecked[] {
  const merged = new Map<string, Unchecked>()
  for (const { name, sheet } of members)
    for (const { isDenied: _isDenied, ...gap } of sheet.gaps) {
      const key = `${gap.code} ${gap.reason}`
      merged.set(key, { ...gap, members: [...(merged.get(key)?.members ?? []), name] })
    }
  return [...merged.values()]
}
