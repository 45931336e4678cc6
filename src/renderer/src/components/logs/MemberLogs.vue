<script setup lang="ts">
/** The log of a member, or those of all members and the store. Scrolling up pauses it, so that nothing moves. */
import { computed, reactive, shallowRef, useTemplateRef, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import { entryText, foldEntries, LOG_LIMITS, type LogSeverity } from '#contract/logs'
import { textOf } from '#core/base'
import HostAccessButton from '../hosts/HostAccessButton.vue'
import { useAccess, useTranslation, useFailureFormatter, useFormat, useTime } from '../../composables'
import type { TimeRange } from '../../composables/charts/range'
import { useLogs } from '../../composables/logs/useLogs'
import { Button, Checkbox, FailureNotice, LoadingState, Notice, Segmented, Select, TextInput } from '../../ui'

const PAGE_ENTRIES = 500
const LEVELS = ['debug', 'info', 'warning', 'error'] as const

const props = defineProps<{ clusterId: string; nodeId?: string | undefined; period?: TimeRange }>()
const { t } = useI18n()
const access = useAccess()
const time = useTime()
const format = useFormat()
const translate = useTranslation()
const formatFailure = useFailureFormatter()

const scope = shallowRef(props.nodeId === undefined ? 'all' : 'member')
const scopes = computed(() => ['member', 'all'].map((value) => ({ value, text: t(`topology.logs.scopes.${value}`) })))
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
          ...(scope.value === 'member' && props.nodeId !== undefined && { member: props.nodeId }),
        }
      : null,
  isAtEnd,
  props.period,
)

const level = shallowRef<LogSeverity>('debug')
const levels = computed(() => LEVELS.map((value) => ({ value, text: t(`topology.logs.levels.${value}`) })))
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
      kind === 'kernel' || kind === 'engine' ? t(`topology.logs.${kind}`) : name,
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
watch([scope, grep, level, showsUnrelated, () => time.playing || time.viewMs], toEnd, { flush: 'post' })
</script>

<template>
  <Notice v-if="!mayRead">{{ t('topology.logs.needsRole') }}</Notice>
  <div v-else class="logs">
    <div class="tools">
      <Segmented v-if="nodeId !== undefined" v-model="scope" :label="t('topology.logs.scope')" :options="scopes" />
      <TextInput
        v-model="grep"
        type="search"
        :label="t('topology.logs.search')"
        :placeholder="t('topology.logs.search')"
        :maxlength="LOG_LIMITS.grepMax"
      />
    </div>
    <div class="q-row">
      <Select v-model="level" size="s" :label="t('topology.logs.level')" :options="levels" />
      <Checkbox
        v-if="unrelatedCount > 0"
        v-model="showsUnrelated"
        :label="t('topology.logs.unrelated', { n: unrelatedCount })"
      />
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
      :aria-label="t('topology.tabs.logs')"
      :aria-busy="isLoading"
      @scroll.passive="onScroll"
    >
      <p v-if="hasOlder" class="entry faint">
        <Button v-if="limit < LOG_LIMITS.entries" size="s" :busy="isLoading" @press="limit += PAGE_ENTRIES">{{
          t('topology.logs.older')
        }}</Button>
        <template v-else>{{ t('topology.logs.truncated') }}</template>
      </p>
      <p v-if="rows.length === 0" class="entry" role="status">{{ t('topology.logs.filtered') }}</p>
      <div v-for="{ entry, repeats } of rows" :key="entry.id" class="entry" :data-severity="entry.severity">
        <p class="origin faint">
          <time :title="entry.isTimeEstimated ? t('topology.logs.estimated') : format.dateTime(entry.atMs)"
            >{{ entry.isTimeEstimated ? '~' : '' }}{{ format.when(entry.atMs) }}</time
          >
          <b v-if="scope === 'all'">{{ entry.member }}</b>
          <span>{{ entry.program }}{{ entry.pid === null ? '' : `[${entry.pid}]` }}</span>
          <b v-if="entry.severity && entry.severity !== 'info'" class="severity">{{
            t(`topology.logs.severities.${entry.severity}`)
          }}</b>
        </p>
        <samp>{{ entryText(entry) }}</samp>
        <samp v-if="entry.detail" class="more">{{ entry.detail }}</samp>
        <Button
          v-if="repeats.length > 0"
          size="s"
          variant="quiet"
          :aria-expanded="unfolded.has(entry.id)"
          @press="unfolded.delete(entry.id) || unfolded.add(entry.id)"
          >{{
            t('topology.logs.repeats', { n: repeats.length, when: format.when((repeats.at(-1) ?? entry).atMs) })
          }}</Button
        >
      </div>
    </div>
    <p v-else-if="!isLoading && readable.some(({ kind }) => kind !== 'kernel')" role="status">
      {{ t(grep ? 'topology.logs.noMatch' : 'topology.logs.empty') }}
      {{ hasOlder ? t('topology.logs.truncated') : '' }}
    </p>
    <div v-if="origins.length > 0" class="tools">
      <p class="faint">{{ t('topology.logs.from', { sources: origins.join(', ') }) }}</p>
      <Button v-if="!isAtEnd" size="s" @press="toEnd">{{ t('topology.logs.newest') }}</Button>
    </div>
  </div>
</template>

<style scoped>
.logs {
  display: flex;
  flex-direction: column;
  gap: var(--space-3);
  overflow-wrap: anywhere;
}
.tools {
  display: grid;
  grid-template-columns: auto 1fr;
  align-items: center;
  justify-items: end;
  gap: var(--space-2);
}
.entries {
  max-height: max(200px, 100vh - 346px);
  overflow-y: auto;
  border: 1px solid var(--line);
  border-radius: var(--radius-m);
}
.entries[aria-busy='true'] samp {
  color: var(--text-3);
}
.entry {
  padding: var(--space-1) var(--space-2);
  border-left: 2px solid var(--mark, transparent);
}
.entry[data-severity='warning'] {
  --mark: var(--state-risk);
}
.entry:is([data-severity='error'], [data-severity='fatal']) {
  --mark: var(--state-lost);
}
.origin {
  display: flex;
  flex-wrap: wrap;
  gap: 0 var(--space-2);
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
