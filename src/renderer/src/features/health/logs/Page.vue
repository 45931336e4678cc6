<script setup lang="ts">
/** The logs of all members and the store, interleaved, or of one member. Scrolling up pauses, so that nothing moves. */
import { computed, reactive, shallowRef, useTemplateRef, watch } from 'vue'
import { entryText, foldEntries, LOG_LIMITS, type LogSeverity } from '#contract/logs'
import { textOf } from '#core/base'
import HostAccessButton from '#renderer/components/hosts/HostAccessButton.vue'
import { useAccess, useFailureFormatter, useFormat, useQueryValue, useTime } from '#renderer/composables'
import { useLogs } from '#renderer/composables/logs/useLogs'
import { Button, Checkbox, FailureNotice, LoadingState, Notice, Select, TextInput } from '#renderer/ui'
import { labelIn, tr, translate } from '#renderer/ui/i18n'
import { LOG_LEVEL_LABELS, LOG_SEVERITY_LABELS, LOG_SOURCE_LABELS } from './labels'

const PAGE_ENTRIES = 500
const LEVELS = ['debug', 'info', 'warning', 'error'] as const

const props = defineProps<{ clusterId: string }>()
const access = useAccess()
const time = useTime()
const format = useFormat()
const formatFailure = useFailureFormatter()

const member = useQueryValue('member')
const grep = shallowRef('')
const limit = shallowRef(PAGE_ENTRIES)
const isAtEnd = shallowRef(true)
const mayRead = computed(() => access.canQuote(props.clusterId))
const { page, failure, hasOlder, isLoading } = useLogs(
  () =>
    mayRead.value
      ? {
          clusterId: props.clusterId,
          grep: grep.value,
          limit: limit.value,
          ...(member.value && { member: member.value }),
        }
      : null,
  isAtEnd,
)

const level = shallowRef<LogSeverity>('debug')
const levels = computed(() => LEVELS.map((value) => ({ value, text: labelIn(LOG_LEVEL_LABELS, value) })))
const showsUnrelated = shallowRef(false)
const entries = computed(() => page.value?.entries ?? [])
const unrelatedCount = computed(() => entries.value.filter(({ isUnrelated }) => isUnrelated).length)
/** The ids of the entries whose repetitions are listed. */
const unfolded = reactive(new Set<string>())
const rows = computed(() =>
  foldEntries(entries.value, { level: level.value, showsUnrelated: showsUnrelated.value }).flatMap((row) =>
    unfolded.has(row.entry.id) ? [row, ...row.repeats.map((entry) => ({ entry, repeats: [] }))] : [row],
  ),
)

const sources = computed(() => page.value?.sources ?? [])
const readable = computed(() => sources.value.filter(({ problem }) => problem === null))
const origins = computed(() => [
  ...new Set(
    readable.value.map(({ kind, name }) =>
      kind === 'kernel' || kind === 'engine' ? labelIn(LOG_SOURCE_LABELS, kind) : name,
    ),
  ),
])
/** Members with the same problem share a notice. */
const gaps = computed(() => {
  const byText = new Map<string, { text: string; members: Set<string>; clusterId: string; needsSetup: boolean }>()
  for (const { problem, member, clusterId } of sources.value) {
    if (problem === null) continue
    const text = `${translate(textOf(problem, 'message'))} ${translate(textOf(problem, 'hint'))}`
    const needsSetup = problem.code === 'no-host' || problem.code === 'no-source'
    if (needsSetup && readable.value.some((each) => each.member === member && each.kind === 'engine')) continue
    const members = byText.get(clusterId + text)?.members ?? new Set<string>()
    byText.set(clusterId + text, { text, clusterId, needsSetup, members: members.add(member) })
  }
  return byText
})

const list = useTemplateRef('list')
/** In pixels. Older entries are added above, so this stays the same. */
let fromEnd = 0
function onScroll(): void {
  if (list.value) fromEnd = list.value.scrollHeight - list.value.scrollTop - list.value.clientHeight
  isAtEnd.value = fromEnd < 8
}
function restoreScroll(): void {
  if (list.value) list.value.scrollTop = list.value.scrollHeight - list.value.clientHeight - fromEnd
}
function toEnd(): void {
  fromEnd = 0
  isAtEnd.value = true
  restoreScroll()
}
watch(page, restoreScroll, { flush: 'post' })
watch([member, () => time.selection, grep, level, showsUnrelated, () => time.playing || time.viewMs], toEnd, {
  flush: 'post',
})
</script>

<template>
  <div v-if="!mayRead" class="q-page"><Notice>{{ tr`You need the operator role to read logs.` }}</Notice></div>
  <div v-else class="q-page logs">
    <div class="q-row">
      <TextInput
        v-model="grep"
        class="search"
        type="search"
        :label="tr`Search the logs`"
        :placeholder="tr`Search the logs`"
        :maxlength="LOG_LIMITS.grepMax"
      />
      <Select v-model="level" :label="tr`Level`" :options="levels" />
      <Checkbox
        v-if="unrelatedCount > 0"
        v-model="showsUnrelated"
        :label="tr`Unrelated kernel lines (${unrelatedCount})`"
      />
      <template v-if="time.selection">
        <span>{{
          tr`${format.when(time.selection.fromMs)} to ${format.when(time.selection.toMs, time.selection.fromMs)}`
        }}</span>
        <Button size="s" @press="time.selection = null">{{ tr`Clear the selected period` }}</Button>
      </template>
    </div>
    <FailureNotice v-if="failure" :words="formatFailure(failure)" />
    <LoadingState v-else-if="page === null" />
    <Notice
      v-for="[key, gap] of gaps"
      :key="key"
      :severity="gap.needsSetup ? 'info' : 'warning'"
      :title="[...gap.members].join(', ')"
    >
      {{ gap.text }}
      <template v-if="gap.needsSetup" #actions><HostAccessButton :cluster-id="gap.clusterId" size="s" /></template>
    </Notice>
    <div
      v-if="entries.length > 0"
      ref="list"
      class="entries"
      role="log"
      aria-live="off"
      tabindex="0"
      :aria-label="tr`Logs`"
      :aria-busy="isLoading"
      @scroll.passive="onScroll"
    >
      <p v-if="hasOlder" class="q-inset faint">
        <Button v-if="limit < LOG_LIMITS.entries" size="s" :busy="isLoading" @press="limit += PAGE_ENTRIES">{{
          tr`Show older entries`
        }}</Button>
        <template v-else>{{ tr`Older entries were left out. Move the time bar back to read them.` }}</template>
      </p>
      <p v-if="rows.length === 0" class="q-inset" role="status">
        {{ tr`The filters hide all entries that were read.` }}
      </p>
      <div v-for="{ entry, repeats } of rows" :key="entry.id" class="entry" :data-severity="entry.severity">
        <time
          class="faint"
          :title="entry.isTimeEstimated ? tr`This line has no timestamp of its own.` : format.dateTime(entry.atMs)"
          >{{ entry.isTimeEstimated ? '~' : '' }}{{ format.when(entry.atMs) }}</time
        >
        <b translate="no">{{ entry.member }}</b>
        <span class="faint" translate="no">{{ entry.program }}{{ entry.pid === null ? '' : `[${entry.pid}]` }}</span>
        <b class="severity">{{
          entry.severity && entry.severity !== 'info' ? labelIn(LOG_SEVERITY_LABELS, entry.severity) : ''
        }}</b>
        <div>
          <samp translate="no">{{ entryText(entry) }}</samp>
          <samp v-if="entry.detail" class="more" translate="no">{{ entry.detail }}</samp>
          <Button
            v-if="repeats.length > 0"
            size="s"
            variant="quiet"
            :aria-expanded="unfolded.has(entry.id)"
            @press="unfolded.delete(entry.id) || unfolded.add(entry.id)"
            >{{ tr`${repeats.length} more like this, until ${format.when((repeats.at(-1) ?? entry).atMs)}` }}</Button
          >
        </div>
      </div>
    </div>
    <p v-else-if="!isLoading && readable.some(({ kind }) => kind !== 'kernel')" role="status">
      {{ grep ? tr`No entries match in the selected time range.` : tr`Nothing was logged in the selected time range.` }}
      {{ hasOlder ? tr`Older entries were left out. Move the time bar back to read them.` : '' }}
    </p>
    <div v-if="origins.length > 0" class="q-row">
      <p class="q-grow faint">
        {{ tr`Passwords and literals are redacted on a best-effort basis. Read from ${origins.join(', ')}.` }}
      </p>
      <Button v-if="!isAtEnd" size="s" @press="toEnd">{{ tr`Jump to newest` }}</Button>
    </div>
  </div>
</template>

<style scoped>
.logs {
  display: flex;
  flex-direction: column;
  height: 100%;
  overflow-wrap: anywhere;
}
.logs .search {
  flex: 0 1 360px;
}
.entries {
  display: grid;
  grid-template-columns: max-content fit-content(14em) fit-content(14em) max-content minmax(0, 1fr);
  align-content: start;
  column-gap: var(--space-3);
  min-height: 160px;
  background: var(--surface-2);
  overflow-y: auto;
  border: 1px solid var(--line);
  border-radius: var(--radius-m);
}
.entries[aria-busy='true'] samp {
  color: var(--text-3);
}
.entries > * {
  grid-column: 1 / -1;
}
.entry {
  display: grid;
  grid-template-columns: subgrid;
  align-items: baseline;
  padding: 2px var(--space-2);
  font-size: var(--text-s);
  border-left: 2px solid var(--mark, transparent);
}
.entry[data-severity='warning'] {
  --mark: var(--state-risk);
}
.entry:is([data-severity='error'], [data-severity='fatal']) {
  --mark: var(--state-lost);
}
.severity {
  color: var(--mark, inherit);
}
samp {
  display: block;
  font-family: var(--font-mono);
  font-size: var(--text-s);
  white-space: pre-wrap;
}
.more {
  padding-left: var(--space-4);
  color: var(--text-2);
}
</style>
