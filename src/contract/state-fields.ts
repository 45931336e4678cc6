/** A cluster's leader, replicas and fault tolerance, as the window's header and the command line show them. */
import { t, type Text } from '#core/base'
import { isUnknown, knownOr } from '#core/observation'
import {
  clusterLagOf,
  isOrderedEpoch,
  watcherIdsOf,
  type ClusterDerivation,
  type Condition,
  type LocalizedMessage,
} from '#core/observe'
import type { EngineTerms } from './engines'
import { memberStateLabelOf, epochLabels } from './field-labels'
import { lagParts } from './lag-text'
import { OUT_OF_REACH_KEY, rosterOf, type Leader, type Roster, type Tally } from './roster'

export interface Words {
  readonly role: (role: string) => string
  readonly roles: (role: 'follower' | 'standby' | 'replica' | 'watcher') => string
  readonly terms: EngineTerms
  readonly format: Readonly<Record<'duration' | 'clock' | 'number', (value: number) => string>>
  readonly formatMessage: (message: LocalizedMessage) => string
  readonly translate: (text: Text) => string
}

export interface Field {
  readonly id: string
  readonly label: string
  readonly value: string
  readonly note?: string
  /** Shown after the value, in amber. */
  readonly trouble?: string
}

const NAME_CHARACTERS_MAX = 12

/** A member that Quorate stopped, or has never been able to reach, is no trouble. */
const isCalm = ({ key, isPlanned }: Tally['others'][number]): boolean => isPlanned || key === OUT_OF_REACH_KEY

function countOf({ up, others }: Tally, { translate }: Words): Pick<Field, 'value' | 'trouble'> {
  function phraseOf({ key, n, name }: Tally['others'][number]): string {
    const what = translate(memberStateLabelOf(key)).toLowerCase()
    return name && n === 1 && name.length <= NAME_CHARACTERS_MAX ? `${name} ${what}` : translate(t`${n} ${what}`)
  }
  const running = up === 0 ? [] : [translate(t`${up} ${translate(t`up`)}`)]
  const calm = others.filter(isCalm).map(phraseOf)
  const troubled = others.filter((each) => !isCalm(each)).map(phraseOf)
  return {
    value:
      up + others.length === 0
        ? translate(t.context('state')`None`)
        : [...running, ...calm].join(translate(t.context('state')`, `)),
    trouble: troubled.join(translate(t.context('state')`, `)),
  }
}

function membersLabel({ label }: Roster['members'], { translate, roles, terms }: Words): string {
  if (label === 'others' || label === 'all') return translate(label === 'all' ? t`Members` : t`Other members`)
  return roles(label === 'standby' && !terms.roles?.standby ? 'replica' : label)
}

/** The fields that a summary has. `now` adds the leader's time in office and the epoch. */
export function rosterFields(
  roster: Roster | undefined,
  condition: Condition,
  words: Words,
  now?: ClusterDerivation,
): readonly Field[] {
  if (roster === undefined || condition === 'unknown' || condition === 'stopped') return []
  const { leader, controllers, members, groups, watchers } = roster
  const { translate, format, formatMessage } = words
  const leaderField = ({ name, lacksQuorum }: Leader, label: string): Field => ({
    id: 'leader',
    label,
    value: name ?? translate(lacksQuorum ? t.context('state')`None` : t`Unknown`),
  })
  return [
    ...(leader ? [{ ...leaderField(leader, words.role(leader.role)), ...(now && tenureNote(now, words)) }] : []),
    ...controllers.map((each) => leaderField(each, formatMessage({ key: `isr.leader.${each.kind}`, parameters: {} }))),
    { id: 'members', label: membersLabel(members, words), ...countOf(members, words) },
    ...(leader && now ? epochFields(now, words) : []),
    ...groups.map(({ kind, total }) => ({
      id: kind,
      label: formatMessage({ key: `group.nouns.${kind}`, parameters: {} }).replace(/^./, (first) =>
        first.toUpperCase(),
      ),
      value: format.number(total),
    })),
    ...(watchers ? [{ id: 'watchers', label: words.roles('watcher'), ...countOf(watchers, words) }] : []),
  ]
}

function tenureNote({ sentence }: ClusterDerivation, { translate, format }: Words): Pick<Field, 'note'> {
  const { sinceAtMs, forMs } = sentence.rest?.find(({ key }) => key.startsWith('leads.'))?.parameters ?? {}
  if (typeof sinceAtMs === 'number') return { note: translate(t`since ${format.clock(sinceAtMs)}`) }
  return typeof forMs === 'number' ? { note: translate(t.context('state')`for ${format.duration(forMs)}`) } : {}
}

function epochFields({ fence }: ClusterDerivation, { translate }: Words): Field[] {
  if (!('value' in fence) || !isOrderedEpoch(fence.value)) return []
  const { kind, label, value } = fence.value
  return [{ id: 'epoch', label: translate(epochLabels('')[kind]).trim(), value: label ?? String(value) }]
}

const allInText = (level: 'host' | 'rack' | 'zone', name: string): Text =>
  ({
    host: t`all members run on one host (${name})`,
    rack: t`all members run in one rack (${name})`,
    zone: t`all members run in one zone (${name})`,
  })[level]

function toleranceText(count: number, isLowerBound: boolean, isUpperBound: boolean): Text {
  if (isLowerBound) return count === 1 ? t`at least 1 failure` : t`at least ${count} failures`
  if (isUpperBound) return count === 1 ? t`at most 1 failure` : t`at most ${count} failures`
  return count === 1 ? t`1 failure` : t`${count} failures`
}

/** Says what the number of tolerated failures leaves out, or what lowers it. */
function toleranceNote(
  { sentence: { rest = [] }, margin, topology }: ClusterDerivation,
  words: Words,
): Pick<Field, 'note'> {
  if (margin.isUpperBound && margin.canLose) return { note: words.translate(t`coordination store not attached`) }
  const domain = rest.find(({ key }) => key.startsWith('margin.domain.'))
  if (domain && margin.canLose) {
    const { domainKey, places: name = '' } = domain.parameters
    const level = (['host', 'rack', 'zone'] as const).find((each) => domainKey === `domain.${each}.one`)
    if (level && topology.nodes.every(({ location }) => location?.[level] === name))
      return { note: words.translate(allInText(level, String(name))) }
    const place = words.formatMessage({ ...domain, key: String(domain.parameters['domainKey']) })
    return { note: words.translate(t`but not the loss of ${place}`) }
  }
  const name = rest.find(({ key }) => key.startsWith('margin.dependency.'))?.parameters['name']
  return name === undefined ? {} : { note: words.translate(t`limited by ${name}`) }
}

/** The backlog of a healthy replica changes with every poll, and would make the fields jump. */
const BACKLOG_FROM_SECONDS = 1

function lagFields(now: ClusterDerivation, { translate }: Words): Field[] {
  const lag = clusterLagOf(now)
  const parts = lagParts(lag)
  if (isUnknown(parts)) return []
  const [value, size] = parts
  const note = size !== undefined && knownOr(lag.seconds, 0) >= BACKLOG_FROM_SECONDS && { note: translate(size) }
  return [{ id: 'lag', label: translate(t`Replication lag`), value: translate(value), ...note }]
}

export function fieldsOf(now: ClusterDerivation | null, condition: Condition, words: Words): readonly Field[] {
  if (now === null || condition === 'unknown' || condition === 'stopped') return []
  const { translate } = words
  const watcherIds = watcherIdsOf(now)
  const { canLose } = now.margin
  const isLowerBound = now.topology.nodes.some(({ id, isUnobserved }) => isUnobserved && !watcherIds.has(id))
  const isUpperBound = now.margin.isUpperBound === true && canLose !== 0
  const tolerated =
    canLose === null || (isLowerBound && isUpperBound)
      ? translate(t`Unknown`)
      : translate(toleranceText(canLose, isLowerBound, isUpperBound))
  return [
    ...rosterFields(rosterOf(now), condition, words, now),
    ...((canLose ?? 0) < 0 || condition === 'down'
      ? []
      : [
          {
            id: 'tolerates',
            label: translate(t.context('state')`Tolerates`),
            ...toleranceNote(now, words),
            ...(condition === 'at-risk' ? { value: '', trouble: tolerated } : { value: tolerated }),
          },
        ]),
    ...lagFields(now, words),
  ]
}
