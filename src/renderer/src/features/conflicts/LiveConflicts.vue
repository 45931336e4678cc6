<script setup lang="ts">
/** Lists the conflicts that the members currently report, starting with those that need manual resolution. */
import { computed, nextTick, ref, shallowRef, useTemplateRef, watch } from 'vue'
import { CircleCheck, TriangleAlert } from 'lucide-vue-next'
import { CONFLICT_LIMITS, type ConflictView } from '#contract/conflicts'
import { useConsole, useFailureFormatter, useFormat, useKeys, useTime } from '../../composables'
import { EmptyState, FailureNotice, LoadingState, Notice, TextInput } from '../../ui'
import { labelIn, tr } from '../../ui/i18n'
import ConflictTimeline from './ConflictTimeline.vue'
import { CONFLICT_SECTION_LABELS } from './labels'
import MergeForm from './MergeForm.vue'
import { inStableOrder, resolutionText } from './model'
import { usePolled } from './usePolled'

const props = defineProps<{ clusterId: string }>()
const client = useConsole()
const describeFailure = useFailureFormatter()
const format = useFormat()
const time = useTime()
const prefix = ref('')
const {
  value: list,
  failure,
  refresh,
} = usePolled((signal) =>
  client.call('conflicts.list', { clusterId: props.clusterId, prefix: prefix.value }, { signal }),
)
watch(prefix, refresh)

const conflicts = computed(() => list.value?.conflicts ?? [])
const sections = computed(() =>
  (['open', 'settled'] as const).map((id) => ({
    id,
    rows: conflicts.value.filter(({ outcome }) => (outcome === 'open') === (id === 'open')),
  })),
)
const selected = shallowRef<ConflictView | undefined>()
// A conflict known only to an unreachable member stays selected, along with the text typed for it.
watch(list, (now) => {
  const isUnreachable = selected.value?.nodeIds.some((id) => now?.unheard.includes(id))
  selected.value =
    conflicts.value.find(({ key }) => key === selected.value?.key) ??
    (isUnreachable ? selected.value : conflicts.value[0])
})

const rows = useTemplateRef<HTMLElement>('rows')
const filter = useTemplateRef<{ focus(): void }>('filter')
async function moveSelection(by: number): Promise<void> {
  selected.value =
    conflicts.value[conflicts.value.findIndex(({ key }) => key === selected.value?.key) + by] ?? selected.value
  await nextTick()
  rows.value?.querySelector<HTMLElement>('[aria-current="true"]')?.focus()
}
useKeys(
  () => tr`Conflicts`,
  () =>
    time.isLive
      ? [
          { keys: 'J', text: tr`Next conflict`, run: () => void moveSelection(1) },
          { keys: 'K', text: tr`Previous conflict`, run: () => void moveSelection(-1) },
          { keys: '/', text: tr`Key prefix`, run: () => filter.value?.focus() },
        ]
      : [],
)
</script>

<template>
  <div class="live">
    <FailureNotice
      v-if="failure"
      :words="describeFailure(failure)"
      :title="list ? tr`The data shown may be stale` : tr`Could not load conflicts`"
    />
    <Notice v-else-if="list?.unheard.length" severity="warning">{{
      tr`No response from ${list.unheard.join(', ')}: there may be other conflicts.`
    }}</Notice>
    <LoadingState v-if="!list && !failure" />
    <div v-else-if="list" class="columns">
      <section
        ref="rows"
        class="list"
        :aria-label="tr`Conflicts`"
        @keydown.down.prevent="moveSelection(1)"
        @keydown.up.prevent="moveSelection(-1)"
      >
        <p>
          <TextInput
            ref="filter"
            v-model="prefix"
            type="search"
            :label="tr`Key prefix`"
            :placeholder="tr`Key prefix`"
            :maxlength="CONFLICT_LIMITS.keyCharactersMax"
          />
        </p>
        <template v-for="section of sections" :key="section.id">
          <h2>{{ labelIn(CONFLICT_SECTION_LABELS, section.id) }} <span>{{ section.rows.length }}</span></h2>
          <button
            v-for="row of section.rows"
            :key="row.key"
            type="button"
            :class="section.id"
            :aria-current="row.key === selected?.key"
            :tabindex="row.key === selected?.key ? 0 : -1"
            @click="selected = row"
          >
            <component :is="section.id === 'open' ? TriangleAlert : CircleCheck" :size="14" aria-hidden="true" />
            <b>{{ row.key }}</b> <time>{{ format.when(row.sinceMs) }}</time> <small>{{
              resolutionText(row, format.span)
            }}</small>
          </button>
        </template>
        <p v-if="list.more" class="faint">{{ tr`More conflicts exist. Enter a key prefix to find them.` }}</p>
      </section>
      <div v-if="selected" :key="selected.key" class="detail">
        <MergeForm v-if="selected.outcome === 'open'" :cluster-id="clusterId" :conflict="selected" @merged="refresh" />
        <ConflictTimeline
          v-else
          :cluster-id="clusterId"
          :conflict="selected"
          :versions="inStableOrder([], selected.versions)"
        />
      </div>
      <EmptyState
        v-else
        :title="prefix === '' ? tr`No conflicts` : tr`No conflicts match this prefix`"
        :text="tr`A conflict arises from two concurrent writes to the same key. Counters and sets never conflict.`"
      />
    </div>
  </div>
</template>

<style scoped>
.live,
.detail {
  display: flex;
  flex-direction: column;
  gap: var(--space-3);
  min-width: 0;
}
.columns {
  display: grid;
  flex: 1;
  gap: var(--space-3);
  min-height: 0;
}
.list {
  max-height: 40vh;
  overflow-y: auto;
  background: var(--surface-2);
  border: 1px solid var(--line);
  border-radius: var(--radius-l);
}
.detail {
  position: relative;
  overflow-y: auto;
}
@media (min-width: 900px) {
  .columns {
    grid-template: minmax(0, 1fr) / minmax(0, 1fr) minmax(0, 2.2fr);
  }
  .list {
    max-height: none;
  }
}
p,
h2,
button {
  padding: var(--space-2) var(--space-3);
  border: 0;
  border-bottom: 1px solid var(--line);
}
h2 {
  display: flex;
  justify-content: space-between;
  font-size: var(--text-s);
  color: var(--text-2);
  background: var(--surface-1);
}
button {
  display: grid;
  grid-template-columns: auto minmax(0, 1fr) auto;
  align-items: center;
  gap: 0 var(--space-2);
  width: 100%;
  text-align: start;
  background: none;
  outline-offset: -2px;
}
button:hover {
  background: var(--surface-hover);
}
button[aria-current='true'] {
  background: var(--surface-selected);
  box-shadow: inset 3px 0 var(--accent);
}
b {
  overflow: hidden;
  text-overflow: ellipsis;
  white-space: nowrap;
}
small {
  grid-column: 2 / -1;
}
small,
time {
  font-size: var(--text-s);
  color: var(--text-2);
}
.open svg {
  color: var(--state-risk);
}
.settled svg {
  color: var(--state-ok);
}
</style>
