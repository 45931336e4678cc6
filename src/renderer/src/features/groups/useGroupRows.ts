/** The rows of the table around those in sight. */
import { computed, shallowRef, watch, type Ref } from 'vue'
import { GROUP_ROWS_MAX } from '../../../../contract/groups'
import type { GroupBrief, GroupQuery } from '../../../../core/observe'
import { useConsole } from '../../composables'
import { useAsked } from '../../composables/groups/useAsked'

/** Rows are asked for in steps of this many, with one step to spare at each end. */
const STEP_ROWS = 20

export type Filter = Pick<GroupQuery, 'text' | 'only' | 'order'>

interface Rows {
  /** The filter and the range that they answer, as text. */
  readonly key: string
  readonly offset: number
  readonly rows: readonly GroupBrief[]
  readonly matching: number
}

export function useGroupRows(
  clusterId: string,
  filter: () => Filter,
  inSight: () => { readonly first: number; readonly count: number },
  isHeld: Readonly<Ref<boolean>>,
) {
  const client = useConsole()
  const shown = shallowRef<Rows | null>(null)
  const fresh = shallowRef<Rows | null>(null)
  const query = () => ({
    ...filter(),
    offset: Math.max(0, Math.floor(inSight().first / STEP_ROWS) - 1) * STEP_ROWS,
    limit: Math.min(GROUP_ROWS_MAX, (Math.ceil(inSight().count / STEP_ROWS) + 3) * STEP_ROWS),
  })
  const held = (): string[] => (isHeld.value ? (shown.value?.rows.map(({ groupId }) => groupId) ?? []) : [])
  const { answer, failure } = useAsked(clusterId, query, (input, atMs, signal) =>
    client.call('groups.list', { clusterId, atMs, ...input, held: held() }, { signal }),
  )

  watch([answer, isHeld], () => {
    if (answer.value === null) return
    const { input, value } = answer.value
    const [before, now] = [
      shown.value,
      { key: JSON.stringify(input), offset: input.offset, rows: value.rows, matching: value.matching },
    ]
    const told = new Map([...value.rows, ...value.held].map((row) => [row.groupId, row]))
    fresh.value = now
    shown.value =
      isHeld.value && before?.key === now.key && before.rows.length > 0
        ? {
            ...before,
            rows: before.rows.map((row) => told.get(row.groupId) ?? row),
            matching: Math.max(now.matching, before.offset + before.rows.length),
          }
        : now
  })
  return {
    failure,
    matching: computed(() => shown.value?.matching ?? null),
    rowAt: (index: number): GroupBrief | undefined => shown.value?.rows[index - shown.value.offset],
    /** The rows stand in another order than they would if they were not held. */
    isOutOfOrder: computed(
      () =>
        fresh.value?.rows.length !== shown.value?.rows.length ||
        fresh.value?.rows.some((row, at) => row.groupId !== shown.value?.rows[at]?.groupId) === true,
    ),
  }
}
