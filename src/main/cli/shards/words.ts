/** The groups of a sharded cluster, plans, progress and losses, for people and for programs. */
import type { Operation, ShardsProgress } from '../../../contract/operations'
import type { Losses, ShardMove, ShardsPlan, ShardsState } from '../../../contract/shards'
import type { MoveProgress, SlotRanges } from '../../../core/observation'
import { bytesInWords, countInWords, durationInWords, ENGLISH } from '../../../core/observe'
import { CONFIGURATION_GROUP, isUnfinished, SLOTS, slotsIn } from '../../../core/shards'
import { columns } from '../table'

/** A group has many small ranges. `--json` has them all. */
const RANGES_SHOWN_MAX = 6

const listOf = (slots: SlotRanges): readonly string[] => (slots === '' ? [] : slots.split(','))
const someOf = (slots: SlotRanges): string =>
  [...listOf(slots).slice(0, RANGES_SHOWN_MAX), ...(listOf(slots).length > RANGES_SHOWN_MAX ? ['…'] : [])].join(',')
const slotsInWords = (count: number): string => `${countInWords(count)} ${count === 1 ? 'slot' : 'slots'}`
const about = (bytes: number | null): string => (bytes === null ? 'size not known' : `about ${bytesInWords(bytes)}`)
const routeOf = ({ slots, from, to }: Pick<ShardMove, 'slots' | 'from' | 'to'>): string =>
  `${slotsInWords(slotsIn(slots).length)} from group ${from} to group ${to} (${someOf(slots)})`

function waitInWords(waitsFor: NonNullable<MoveProgress['waitsFor']>): string {
  if ('transaction' in waitsFor)
    return `waits for transaction ${waitsFor.transaction}, which holds keys of the slots and is in doubt`
  return `waits for ${waitsFor.group === CONFIGURATION_GROUP ? 'the configuration group' : `group ${waitsFor.group}`}, which does not answer`
}

/** Empty unless the change waits. */
export function delayInWords({ waitsFor, endingGroup }: ShardsProgress): string {
  if (waitsFor !== null) return `The move ${waitInWords(waitsFor)}.`
  return endingGroup === undefined
    ? ''
    : `Group ${endingGroup} ends once it has a leader, and its transactions and sagas have ended. \`quorate data transactions\` lists them.`
}

function moveInWords({ state, failure, progress }: ShardMove): string {
  const why = failure === null ? '' : `: ${ENGLISH[`shards.failure.${failure}`]}`
  const copied =
    progress === null || state !== 'moving'
      ? ''
      : `, ${bytesInWords(progress.copiedBytes)} of ${bytesInWords(progress.totalBytes)} copied`
  return `${state.replace('-', ' ')}${why}${copied}${progress?.waitsFor ? `; ${waitInWords(progress.waitsFor)}` : ''}`
}

/** Null unless slots or replicas move. */
export function progressInWords({ phase, shards }: Operation): string | null {
  if (shards === undefined) return null
  const { slots, slotsMoved, groupsLeft, leftMs } = shards
  return (
    [
      ...(phase === 'cancelling' ? ['It is being cancelled.'] : []),
      ...(slots > 0
        ? [
            `${countInWords(slotsMoved)} of ${slotsInWords(slots)} moved${leftMs === null ? '' : `, about ${durationInWords(leftMs)} left`}.`,
          ]
        : []),
      ...(groupsLeft.length > 0 ? [`Groups that still change their members: ${groupsLeft.join(', ')}.`] : []),
      delayInWords(shards),
    ]
      .join(' ')
      .trim() || null
  )
}

export function describeShards(name: string, { version, commit, groups, moves }: ShardsState): string {
  const rows = groups.map(({ id, members, leaderId, slots, keys, bytes, isLeaving }) => [
    `  ${id}${isLeaving ? ' (leaving)' : ''}`,
    members.join(' '),
    leaderId ?? 'none',
    keys === null ? '?' : countInWords(keys),
    bytes === null ? '?' : bytesInWords(bytes),
    countInWords(slotsIn(slots).length),
    someOf(slots),
  ])
  return [
    `${name}: ${groups.length} ${groups.length === 1 ? 'group' : 'groups'}, ${slotsInWords(SLOTS)}, ${commit} commit, table version ${version}`,
    columns([['  GROUP', 'MEMBERS', 'LEADER', 'KEYS', 'BYTES', 'SLOTS', 'RANGES'], ...rows]),
    ...(moves.every(({ state }) => state === 'done')
      ? ['No moves.']
      : ['Moves', ...moves.map((move) => `  ${routeOf(move)}: ${moveInWords(move)}`)]),
  ].join('\n')
}

/** `version` is left to the format, as in every command. */
export const shardsDocument = ({ version, groups, moves }: ShardsState): object => ({
  tableVersion: version,
  groups: groups.map(({ id, members, leaderId, slots, bytes }) => ({
    id,
    members,
    leaderId,
    slots: listOf(slots),
    bytes,
  })),
  moves: moves
    .filter(isUnfinished)
    .map(({ id, slots, from, to, state, failure, progress }) => ({
      id,
      slots: listOf(slots),
      from,
      to,
      state,
      failure,
      copiedBytes: progress?.copiedBytes ?? null,
      totalBytes: progress?.totalBytes ?? null,
      waitsFor: progress?.waitsFor ?? null,
    })),
})

export function describePlan({
  added,
  removed,
  moves,
  replicas,
  leaders,
  slots,
  bytes,
  likelyMs,
  refused,
}: ShardsPlan): string {
  return [
    ...added.map(({ group, members }) => `Group ${group} would start on ${members.join(', ')}.`),
    ...moves.map((move) => `Would move ${routeOf(move)}: ${about(move.bytes)}.`),
    ...removed.map((group) => `Group ${group} would end.`),
    ...replicas.map(
      ({ group, from, to }) => `Group ${group} would run on ${to.join(', ')} in place of ${from.join(', ')}.`,
    ),
    ...leaders.map(({ group, to }) => `${to} would lead group ${group}.`),
    ...(likelyMs === 0
      ? []
      : [
          `In all: ${slotsInWords(slots)}, ${about(bytes)}. ${likelyMs === null ? 'How long it takes is not known' : `It is likely to take about ${durationInWords(likelyMs)}`}.`,
        ]),
    ...(refused === null
      ? []
      : refused.code === 'nothing-to-do'
        ? [refused.message]
        : [`It would be refused: ${refused.message}`, `  What to do: ${refused.hint ?? ''}`]),
    'Nothing was changed.',
  ].join('\n')
}

export const planDocument = ({ table: _, moves, ...plan }: ShardsPlan): object => ({
  ...plan,
  moves: moves.map((move) => ({ ...move, slots: listOf(move.slots) })),
})

/** The lines hold before a forced recovery and after it. */
export function describeLosses({ groups, halfDone, hasMore }: Losses): readonly string[] {
  return [
    ...groups.map(({ group, survivor, lost, slots }) => {
      if (survivor === null)
        return `Group ${group} has no member left (${lost.join(', ')}): all keys of its ${slotsInWords(slots)} are lost. A new, empty group takes the slots.`
      const [name, what] =
        group === CONFIGURATION_GROUP
          ? ['The configuration group', 'Locks and changes of the table']
          : [`Group ${group} (${slotsInWords(slots)})`, 'Writes']
      return `${name} goes on with the log of ${survivor}. ${what} that only ${lost.join(' and ')} held are lost.`
    }),
    ...halfDone.map(
      ({ id, groups: involved, keys, keyCount }) =>
        `Transaction ${id} may be half done, in groups ${involved.join(', ')}. Check its keys: ${keys.map((key) => JSON.stringify(key)).join(', ')}${keyCount > keys.length ? ` and ${keyCount - keys.length} more` : ''}.`,
    ),
    ...(hasMore
      ? [
          'More transactions are in doubt than are listed here. `quorate data transactions` lists them all before the recovery.',
        ]
      : []),
    ...(groups.length > 0 && halfDone.length === 0 && !hasMore
      ? ['No member that is left knows of a transaction that may be half done.']
      : []),
  ]
}
