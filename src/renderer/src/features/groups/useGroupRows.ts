/** Fetches the table rows around the visible range. */
import { computed, shallowRef, watch, type Ref } from 'vue'
import { GROUP_ROWS_MAX } from '#contract/groups'
import type { GroupOverview, GroupQuery } from '#core/observe'
import { useConsole } from '../../composables'
import { useMomentQuery } from '../../composables/groups/useMomentQuery'

/** Rows are requested in blocks of this size, with one extra block at each end. */
const STEP_ROWS = 10

export type Filter = Pick<GroupQuery, 'text' | 'only' | 'order'>

interface Rows {
  /** The serialized filter and range of the request. */
  readonly key: string
  readonly offset: number
  readonly rows: readonly GroupOverview[]
  readonly matching: number
}

export function useGroupRows(
  clusterId: string,
  filter: () => Filter,
  visibleRange: () => { readonly first: number; readonly count: number },
  isOrderFrozen: Readonly<Ref<boolean>>,
) {
  const client = useConsole()
  const shown = shallowRef<Rows | null>(null)
  const fresh = shallowRef<Rows | null>(null)
  const query = () => ({
    ...filter(),
    offset: Math.max(0, Math.floor(visibleRange().first / STEP_ROWS) - 1) * STEP_ROWS,
    limit: Math.min(GROUP_ROWS_MAX, (Math.ceil(visibleRange().count / STEP_ROWS) + 3) * STEP_ROWS),
  })
  const held = (): string[] => (isOrderFrozen.value ? (shown.value?.rows.map(({ groupId }) => groupId) ?? []) : [])
  const { answer, failure } = useMomentQuery(clusterId, query, (input, atMs, signal) =>
    client.call('groups.list', { clusterId, atMs, ...input, held: held() }, { signal }),
  )

  watch([answer, isOrderFrozen], () => {
    if (answer.value === null) return
    const { input, value } = answer.value
    const [before, now] = [
      shown.value,
      { key: JSON.stringify(input), offset: input.offset, rows: value.rows, matching: value.matching },
    ]
    const latestById = new Map([...value.rows, ...value.held].map((row) => [row.groupId, row]))
    fresh.value = now
    shown.value =
      isOrderFrozen.value && before?.key === now.key && before.rows.length > 0
        ? {
            ...before,
            rows: before.rows.map((row) => latestById.get(row.groupId) ?? row),
            matching: Math.max(now.matching, before.offset + before.rows.length),
          }
        : now
  })
  return {
    failure,
    matching: computed(() => shown.value?.matching ?? null),
    rowAt: (index: number): GroupOverview | undefined => shown.value?.rows[index - shown.value.offset],
    /** True if the frozen order differs from the current sort order. */
    isOutOfOrder: computed(
      () =>
        fresh.value?.rows.length !== shown.value?.rows.length ||
        fresh.value?.rows.some((row, at) => row.groupId !== shown.value?.rows[at]?.groupId) === true,
    ),
  }
}
