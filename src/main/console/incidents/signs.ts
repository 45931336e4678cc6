/** A sign is one thing that is wrong with a cluster now: a fault of the Lab, or an open alert. Pure. */
import type { AlertState } from '../../../contract/health'
import type { FaultInForce, SandboxState } from '../../../contract/sandbox'
import type { ClusterMoment } from '../../../core/observation'
import type { ClusterDerivation, ClusterEvent, Sentence } from '../../../core/observe'
import { FAMILIES, words, type Family, type Head } from './case'
import { INCIDENT_LIMITS } from './limits'

/** A cluster at one moment. */
export interface Scene {
  readonly moment: ClusterMoment
  readonly derivation: ClusterDerivation
  readonly events: readonly ClusterEvent[]
  /** Pending and firing. */
  readonly alerts: readonly AlertState[]
  /** Null if others run the cluster. */
  readonly lab: Pick<SandboxState, 'phase' | 'nodes' | 'faults' | 'operation' | 'options'> | null
  /** Of a switchover that the engine marks as planned. */
  readonly switchover?: 'on-time' | 'overdue' | null
}

export interface Sign extends Omit<Head, 'rank'> {
  /** The same for as long as it lasts, and when it comes again. */
  readonly key: string
  readonly sinceMs: number
  /** It is enough for an incident. */
  readonly isSure: boolean
  /** False if it is gone, and its alert waits whether it stays away. */
  readonly isPresent: boolean
  readonly alert?: AlertState
  readonly faultId?: string
}

const FAMILY_OF: Readonly<Record<string, Family>> = {
  'node-failed': 'member',
  'member-damaged': 'member',
  'host-away': 'member',
  'link-failed': 'network',
  misbehaviour: 'lie',
  'slow-disk': 'disk',
  quota: 'space',
  'host-disk': 'space',
  'clock-offset': 'clock',
  'host-clock': 'clock',
  'certificate-expiry': 'certificate',
  'no-leader': 'effect',
  'quorum-lost': 'effect',
  'quorum-at-risk': 'effect',
  'low-availability': 'effect',
  'members-disagree': 'effect',
  'replication-lag': 'effect',
  'high-latency': 'effect',
  'standby-astray': 'effect',
  'cannot-take-over': 'effect',
  'canary-refused': 'effect',
}
/** What the key of that issue begins with. */
export const PARTITION = 'link-failed:partition'
const NO_SPACE = /^(no-?space|disk-nearly-full)$/i

export const isCause = ({ family }: Pick<Sign, 'family'>): boolean => family !== 'effect'

export const NOT_OBSERVED = 'not-observed'

/** An effect that leaves writes alone, such as a lag. */
export const isWarning = (sign: Sign): boolean =>
  !isCause(sign) && sign.alert !== undefined && sign.alert.severity !== 'critical' && !sign.stopsWrites

/** Its alert fires, and says that writes have stopped. */
export const stopsWrites = ({ alert, isPresent, stopsWrites: refuses }: Sign): boolean =>
  isPresent &&
  alert?.phase === 'firing' &&
  (refuses === true || alert.code === 'quorum-lost' || alert.code === 'no-leader')

export const unobservedIn = ({ derivation }: Scene): readonly string[] =>
  derivation.issues.find(({ code }) => code === NOT_OBSERVED)?.nodeIds ?? []

/** Members whose start is under way and has met no trouble. */
export const startingIn = (lab: Scene['lab']): string[] =>
  (lab?.nodes ?? []).flatMap(({ nodeId, state, reason }) =>
    state === 'starting' && reason === undefined ? [nodeId] : [],
  )

export const nameIn = ({ derivation }: Scene, nodeId: string): string =>
  derivation.topology.nodes.find(({ id }) => id === nodeId)?.name ?? nodeId

export function named(scene: Scene, nodeIds: readonly string[]): Sentence['parameters'] {
  const { namesShownMax } = INCIDENT_LIMITS
  const names = nodeIds
    .slice(0, namesShownMax)
    .map((id) => nameIn(scene, id))
    .sort()
  return { names: [...names, ...(nodeIds.length > namesShownMax ? ['…'] : [])].join(', '), count: nodeIds.length }
}

function faultInWords(
  scene: Scene,
  { fault }: FaultInForce,
): Pick<Sign, 'family' | 'cause' | 'nodeIds' | 'sentence'> | null {
  if (fault.kind === 'link') {
    const cause = fault.cut ? 'link-cut' : 'link-degraded'
    return {
      family: 'network',
      cause,
      nodeIds: [fault.from, fault.to].sort(),
      sentence: words(`incident.lab.${cause}.${fault.bothWays ? 'both' : 'one'}`, { from: fault.from, to: fault.to }),
    }
  }
  if (fault.kind === 'partition') {
    const alone = scene.moment.expected.flatMap(({ id }) => (fault.groups.flat().includes(id) ? [] : [[id]]))
    const [most = [], ...others] = [...fault.groups, ...alone].sort((one, other) => other.length - one.length)
    const nodeIds = others.flat().sort()
    return nodeIds.length === 0
      ? null
      : {
          family: 'network',
          cause: 'partition',
          nodeIds,
          sentence: words('incident.lab.partition', { cut: nodeIds.join(', '), rest: most.join(', ') }),
        }
  }
  // A process that ended without the Lab has a reason, and an alert tells of it.
  if (
    fault.kind === 'stopped' ||
    (fault.kind === 'killed' && scene.lab?.nodes.find(({ nodeId }) => nodeId === fault.nodeId)?.reason !== undefined)
  )
    return null
  return {
    family: fault.kind === 'lying' ? 'lie' : 'member',
    cause: fault.kind,
    nodeIds: [fault.nodeId],
    sentence: words(`incident.lab.${fault.kind}`, named(scene, [fault.nodeId])),
  }
}

function faultSigns(scene: Scene): Sign[] {
  return (scene.lab?.faults ?? []).flatMap((each) => {
    const told = faultInWords(scene, each)
    return told === null
      ? []
      : [
          {
            ...told,
            key: `lab:${told.cause}:${told.nodeIds.join()}`,
            faultId: each.id,
            sinceMs: each.sinceMs,
            isSure: true,
            isPresent: true,
            likelyCause: 'cause.lab',
            advice: 'advice.undo',
          },
        ]
  })
}

/** Says how a member fails. One that is known not to run needs no second look. */
function memberSign(scene: Scene, sign: Sign, nodeId: string): Sign {
  const said = scene.moment.observations.find((each) => each.nodeId === nodeId)
  const process = scene.lab?.nodes.find((each) => each.nodeId === nodeId)
  const as = (cause: 'killed' | 'ended' | 'refused' | 'silent', isSure: boolean): Sign => ({
    ...sign,
    cause,
    isSure,
    sentence: words(`incident.${cause}`, {
      ...named(scene, [nodeId]),
      ...(cause === 'ended' && { reason: said?.reason ?? '' }),
    }),
  })
  if (!sign.isPresent) return sign
  const isAwaited = said?.reachability === 'unknown' && process !== undefined && process.reason === undefined
  if (said?.reachability === 'stopped' || isAwaited)
    return { ...sign, key: `planned:${nodeId}`, family: 'planned', isSure: false }
  if (said?.reachability === 'ended') return as(process?.state === 'killed' ? 'killed' : 'ended', true)
  if (said?.reachability === 'refused') return as('refused', true)
  return said?.reachability === 'timeout' ? as('silent', sign.isSure) : sign
}

/** Where members measure no links, a partition shows only as members that answer and do not follow. */
const isLeftOut = ({ moment }: Scene, { nodeIds }: Sign): boolean =>
  nodeIds.length > 0 && moment.observations.every(({ links }) => links.length === 0)

/**
 * Each leader change has had its own incident, and members disagree for a moment after each. An alert that only informs
 * is no disturbance.
 */
const isSign = ({ moment }: Scene, { code, severity, sinceMs }: AlertState): boolean =>
  severity !== 'info' &&
  code !== 'leader-changes' &&
  (code !== 'members-disagree' || moment.atMs - sinceMs >= INCIDENT_LIMITS.newsMs)

function alertSign(scene: Scene, alert: AlertState): Sign {
  const { code, issueKey: key, nodeId, peerId, sentence, sinceMs, advice } = alert
  const issue = scene.derivation.issues.find((each) => each.key === key)
  const onHost = code.startsWith('host-')
    ? scene.moment.expected.filter(({ host }) => host === sentence.parameters['name']).map(({ id }) => id)
    : null
  const isFull =
    (code === 'engine-alarm' && NO_SPACE.test(String(sentence.parameters['alarm']))) ||
    (code === 'quota' && issue?.severity === 'critical')
  const sign: Sign = {
    key,
    alert,
    sentence: issue?.sentence ?? sentence,
    sinceMs,
    advice,
    likelyCause: alert.cause,
    family: isFull ? 'space' : issue?.isEffect ? 'effect' : (FAMILY_OF[code] ?? 'other'),
    cause: isFull ? 'disk-full' : key.startsWith(PARTITION) ? 'partition' : code,
    nodeIds: [...(onHost ?? issue?.nodeIds ?? [nodeId, peerId].filter((id) => id !== null))],
    isSure: alert.phase === 'firing',
    isPresent: issue !== undefined,
    ...((issue?.stopsWrites ?? (issue?.stopsSomeWrites && issue.severity === 'critical')) && { stopsWrites: true }),
  }
  if (code === 'host-away' && sign.nodeIds.some((id) => unobservedIn(scene).includes(id)))
    return { ...sign, family: 'other', cause: NOT_OBSERVED }
  if (code === 'members-disagree' && isLeftOut(scene, sign)) {
    return {
      ...sign,
      family: 'network',
      cause: 'partition',
      sentence: words(
        scene.derivation.rule === 'primary' ? 'incident.left-out.primary' : 'incident.left-out',
        named(scene, sign.nodeIds),
      ),
      likelyCause: 'cause.network-cut-both',
      advice: 'advice.check-network',
    }
  }
  return code === 'node-failed' && nodeId !== null ? memberSign(scene, sign, nodeId) : sign
}

/** Causes before effects. */
export function signsOf(scene: Scene): Sign[] {
  const alerts = scene.alerts.filter((alert) => isSign(scene, alert)).map((alert) => alertSign(scene, alert))
  const order = ({ family, alert }: Sign): number => (alert?.code === NOT_OBSERVED ? -1 : FAMILIES.indexOf(family))
  return [...faultSigns(scene), ...alerts.sort((one, other) => order(one) - order(other))]
}

/** Causes that say more than the others of their family. */
const TELLING = ['disk-full', 'member-damaged', 'host-away', 'partition', 'stepped-down', 'dependency-down']

export function rankOf({ faultId, family, cause, isSure }: Sign): number {
  if (faultId !== undefined) return 0
  const isWeak = !isSure || family === 'effect'
  return 2 * (1 + FAMILIES.indexOf(family) + (isWeak ? FAMILIES.length : 0)) - Number(TELLING.includes(cause))
}

export function headOf(sign: Sign): Head {
  const { family, cause, nodeIds, sentence, likelyCause, advice } = sign
  return {
    rank: rankOf(sign),
    family,
    cause,
    nodeIds,
    sentence,
    likelyCause,
    advice,
    ...(sign.stopsWrites && { stopsWrites: true }),
  }
}

/** The head with further members that fail with the first. Members that make up a host or a zone are named by it. */
export function widened(scene: Scene, head: Head, { nodeIds: more, cause }: Sign): Head {
  const nodeIds = [...new Set([...head.nodeIds, ...more])].sort()
  if (nodeIds.length === head.nodeIds.length) return head
  if (!head.sentence.key.startsWith('incident.') || !('names' in head.sentence.parameters)) return { ...head, nodeIds }
  const { expected } = scene.moment
  const place = (['host', 'domain'] as const).flatMap((kind) => {
    const name = expected.find(({ id }) => id === nodeIds[0])?.[kind]
    return name !== undefined && expected.every((member) => (member[kind] === name) === nodeIds.includes(member.id))
      ? [name]
      : []
  })[0]
  const parameters = { ...head.sentence.parameters, ...named(scene, nodeIds) }
  if (cause !== head.cause)
    return { ...head, nodeIds, sentence: words('incident.gone', parameters), advice: 'advice.check-shared' }
  if (head.cause !== 'silent') return { ...head, nodeIds, sentence: { key: head.sentence.key, parameters } }
  return {
    ...head,
    nodeIds,
    sentence:
      place === undefined
        ? words('incident.silent', parameters)
        : words('incident.silent-place', { ...parameters, place }),
    advice: 'advice.check-shared',
  }
}
