/** Formats the groups, plans, progress and losses of a sharded cluster, as text and as JSON. */
import type { Operation, ShardsProgress } from '#contract/managed-change'
import type { RecoveryLosses, ShardMove, ShardsPlan, ShardsState } from '#contract/shards'
import type { MoveProgress, SlotRanges } from '#core/observation'
import { formatBytes, formatCount, formatDuration, MESSAGES } from '#core/observe'
import { CONFIGURATION_GROUP } from '#managed/core/shards'
import { isUnfinished, SLOTS, slotsIn } from '#core/observation/slots'
import { formatTable } from '../../columns'

/** A group has many small ranges. `--json` lists them all. */
const RANGES_SHOWN_MAX = 6

const splitRanges = (slots: SlotRanges): readonly string[] => (slots === '' ? [] : slots.split(','))
const abbreviateRanges = (slots: SlotRanges): string =>
  [
    ...splitRanges(slots).slice(0, RANGES_SHOWN_MAX),
    ...(splitRanges(slots).length > RANGES_SHOWN_MAX ? ['…'] : []),
  ].join(',')
const formatSlotCount = (count: number): string => `${formatCount(count)} ${count === 1 ? 'slot' : 'slots'}`
const formatApproximateSize = (bytes: number | null): string =>
  bytes === null ? 'size unknown' : `about ${formatBytes(bytes)}`
const formatMoveRoute = ({ slots, from, to }: Pick<ShardMove, 'slots' | 'from' | 'to'>): string =>
  `${formatSlotCount(slotsIn(slots).length)} from group ${from} to group ${to} (${abbreviateRanges(slots)})`

function formatMoveWait(waitsFor: NonNullable<MoveProgress['waitsFor']>): string {
  if ('transaction' in waitsFor)
    return `is waiting for transaction ${waitsFor.transaction}, which is in doubt and has locked keys in these slots`
  return `is waiting for ${waitsFor.group === CONFIGURATION_GROUP ? 'the configuration group' : `group ${waitsFor.group}`}, which is not responding`
}

/** Returns an empty string unless the change is waiting. */
export function formatShardDelay({ waitsFor, endingGroup }: ShardsProgress): string {
  if (waitsFor !== null) return `The move ${formatMoveWait(waitsFor)}.`
  return endingGroup === undefined
    ? ''
    : `Group ${endingGroup} will be removed once it has a leader, and its transactions and sagas have ended. \`quorate data transactions\` lists them.`
}

const STATE_LABELS: Partial<Record<ShardMove['state'], string>> = {
  'taking-back': 'rolling back',
  'taken-back': 'rolled back',
}

function formatMoveState({ state, failure, progress }: ShardMove): string {
  const why = failure === null ? '' : `: ${MESSAGES[`shards.failure.${failure}`].en}`
  const copied =
    progress === null || state !== 'moving'
      ? ''
      : `, ${formatBytes(progress.copiedBytes)} of ${formatBytes(progress.totalBytes)} copied`
  return `${STATE_LABELS[state] ?? state.replace('-', ' ')}${why}${copied}${progress?.waitsFor ? `; ${formatMoveWait(progress.waitsFor)}` : ''}`
}

/** Returns null unless slots or replicas are moving. */
export function formatShardProgress({ phase, shards }: Operation): string | null {
  if (shards === undefined) return null
  const { slots, slotsMoved, groupsLeft, leftMs } = shards
  return (
    [
      ...(phase === 'cancelling' ? ['The change is being cancelled.'] : []),
      ...(slots > 0
        ? [
            `${formatCount(slotsMoved)} of ${formatSlotCount(slots)} moved${leftMs === null ? '' : `, about ${formatDuration(leftMs)} left`}.`,
          ]
        : []),
      ...(groupsLeft.length > 0 ? [`Groups whose membership is still changing: ${groupsLeft.join(', ')}.`] : []),
      formatShardDelay(shards),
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
    keys === null ? '?' : formatCount(keys),
    bytes === null ? '?' : formatBytes(bytes),
    formatCount(slotsIn(slots).length),
    abbreviateRanges(slots),
  ])
  return [
    `${name}: ${groups.length} ${groups.length === 1 ? 'group' : 'groups'}, ${formatSlotCount(SLOTS)}, ${commit} commit, table version ${version}`,
    formatTable([['  GROUP', 'MEMBERS', 'LEADER', 'KEYS', 'BYTES', 'SLOTS', 'RANGES'], ...rows], ['RANGES']),
    ...(moves.every(({ state }) => state === 'done')
      ? ['No moves.']
      : ['Moves', ...moves.map((move) => `  ${formatMoveRoute(move)}: ${formatMoveState(move)}`)]),
  ].join('\n')
}

/** The table version is `tableVersion`, because `version` is the JSON format version in every command. */
export const shardsDocument = ({ version, groups, moves }: ShardsState): object => ({
  tableVersion: version,
  groups: groups.map(({ id, members, leaderId, slots, bytes }) => ({
    id,
    members,
    leaderId,
    slots: splitRanges(slots),
    bytes,
  })),
  moves: moves
    .filter(isUnfinished)
    .map(({ id, slots, from, to, state, failure, progress }) => ({
      id,
      slots: splitRanges(slots),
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
    ...moves.map((move) => `Would move ${formatMoveRoute(move)}: ${formatApproximateSize(move.bytes)}.`),
    ...removed.map((group) => `Group ${group} would be removed.`),
    ...replicas.map(
      ({ group, from, to }) => `Group ${group} would run on ${to.join(', ')} in place of ${from.join(', ')}.`,
    ),
    ...leaders.map(({ group, to }) => `${to} would lead group ${group}.`),
    ...(likelyMs === 0
      ? []
      : [
          `Total: ${formatSlotCount(slots)}, ${formatApproximateSize(bytes)}. ${likelyMs === null ? 'The duration is unknown' : `The change is likely to take about ${formatDuration(likelyMs)}`}.`,
        ]),
    ...(refused === null
      ? []
      : refused.code === 'nothing-to-do'
        ? [refused.message]
        : [`The change would be rejected: ${refused.message}`, `  What to do: ${refused.hint ?? ''}`]),
    'Nothing was changed.',
  ].join('\n')
}

export const planDocument = ({ table: _, moves, ...plan }: ShardsPlan): object => ({
  ...plan,
  moves: moves.map((move) => ({ ...move, slots: splitRanges(move.slots) })),
})

/** Formats the losses of a forced recovery. The wording applies both before and after it. */
export function describeLosses({ groups, halfDone, hasMore }: RecoveryLosses): readonly string[] {
  return [
    ...groups.map(({ group, survivor, lost, slots }) => {
      if (survivor === null)
        return `Group ${group} has no member left (${lost.join(', ')}): all keys of its ${formatSlotCount(slots)} are lost. A new, empty group takes the slots.`
      const [name, what] =
        group === CONFIGURATION_GROUP
          ? ['The configuration group', 'Locks and slot table changes']
          : [`Group ${group} (${formatSlotCount(slots)})`, 'Writes']
      return `${name} continues with the log of ${survivor}. ${what} that only ${lost.join(' and ')} held are lost.`
    }),
    ...halfDone.map(
      ({ id, groups: involved, keys, keyCount }) =>
        `Transaction ${id} may be partially applied in groups ${involved.join(', ')}. Check its keys: ${keys.map((key) => JSON.stringify(key)).join(', ')}${keyCount > keys.length ? ` and ${keyCount - keys.length} more` : ''}.`,
    ),
    ...(hasMore
      ? [
          'More transactions are in doubt than are listed here. To list them all before the recovery, run `quorate data transactions`.',
        ]
      : []),
    ...(groups.length > 0 && halfDone.length === 0 && !hasMore
      ? ['No remaining member knows of a transaction that may be partially applied.']
      : []),
  ]
}
