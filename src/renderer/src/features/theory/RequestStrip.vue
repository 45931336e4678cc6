<script setup lang="ts">
/** All requests of a run in start order, one row per client. Requests during a fault have a tinted background. */
import { computed, useTemplateRef, watch } from 'vue'
import type { Operation } from '#managed/core/checker'
import type { Finding } from '#managed/theory'
import type { ObservedFault } from '../../composables/simulation/messages'
import { formatVirtualTime } from '../../composables/simulation/event-messages'
import { tr } from '../../ui/i18n'
import { valueText, valuesOf, verbOf } from './model'

type Request = Operation & { readonly node: string }
const props = defineProps<{
  operations: readonly Request[]
  faults: readonly ObservedFault[]
  endMs: number
  findings: readonly Finding[]
  nowMs: number
}>()
const emit = defineEmits<{ seek: [atMs: number]; look: [node: string | null] }>()
const root = useTemplateRef<HTMLElement>('root')
const clients = computed(() => [...new Set(props.operations.map(({ process }) => process))])
const marked = computed(
  () => new Set(props.findings.map(({ reason }) => (reason?.kind === 'history' ? reason.marked : null))),
)
const current = computed(() => props.operations.findLastIndex(({ invokedAt }) => (invokedAt ?? 0) <= props.nowMs))

function responseText(operation: Request): string {
  if (operation.outcome !== 'ok') return operation.outcome === 'fail' ? tr`refused` : tr.context('theory')`no response`
  return operation.f === 'write' ? '✓' : valuesOf(operation).join(', ') || tr.context('theory')`nothing`
}
const cells = computed(() =>
  props.operations.map((operation) => {
    const { f, key, input, invokedAt, node, process } = operation
    return {
      operation,
      atMs: invokedAt ?? 0,
      row: clients.value.indexOf(process) + 1,
      asked: `${verbOf(operation)} ${valueText(key)}${f === 'write' ? `=${valueText(input)}` : ''}`,
      answer: responseText(operation),
      node,
    }
  }),
)
const isFaulty = (atMs: number): boolean =>
  props.faults.some(
    ({ what, fromMs, untilMs }) => what.kind !== 'late' && fromMs <= atMs && atMs < (untilMs ?? Infinity),
  )

watch(
  [current, () => props.operations, root],
  () => {
    const cell = root.value?.querySelector<HTMLElement>('[aria-current="true"]')
    root.value?.scrollTo({ left: cell ? cell.offsetLeft - root.value.clientWidth * 0.65 : 0 })
  },
  { flush: 'post' },
)
</script>

<template>
  <div ref="root" class="strip" role="group" :aria-label="tr`Client requests`">
    <b v-for="(client, at) of clients" :key="client" :style="{ gridRow: at + 1 }">{{ client }}</b>
    <template v-for="({ operation, atMs, row, asked, answer, node }, at) of cells" :key="at">
      <i v-if="isFaulty(atMs)" :style="{ gridArea: `1 / ${at + 2} / ${clients.length + 1}` }" />
      <button
        type="button"
        :class="{
          later: at > current,
          open: operation.outcome !== 'ok',
          marked: marked.has(operation.index) && at <= current,
        }"
        :style="{ gridArea: `${row} / ${at + 2}` }"
        :aria-current="at === current"
        :tabindex="at === Math.max(0, current) ? 0 : -1"
        :title="`${operation.process} · ${node} · ${formatVirtualTime(atMs)}`"
        @click="emit('seek', operation.completedAt ?? atMs)"
        @pointerenter="emit('look', node)"
        @pointerleave="emit('look', null)"
        @focus="emit('look', node)"
        @blur="emit('look', null)"
      >
        {{ asked }}<span>{{ node }}: {{ (operation.completedAt ?? endMs) <= nowMs ? answer : '…' }}</span>
      </button>
    </template>
  </div>
</template>

<style scoped>
.strip {
  position: relative;
  display: grid;
  flex: none;
  grid-auto-columns: max-content;
  border-top: 1px solid var(--line);
  overflow-x: auto;
  font-size: calc(var(--text-s) - 1px);
  line-height: 1.2;
}
b {
  position: sticky;
  left: 0;
  z-index: 1;
  display: flex;
  grid-column: 1;
  align-items: center;
  padding: 0 var(--space-2) 0 var(--space-3);
  background: var(--surface-2);
  font-size: var(--text-s);
}
i {
  background: var(--state-risk-soft);
}
button {
  margin: 2px;
  padding: 1px 4px;
  border: 1px solid var(--line-control);
  border-radius: var(--radius-s);
  background: var(--surface-2);
  cursor: pointer;
}
span {
  display: block;
  font-weight: var(--weight-medium);
}
.later {
  border-color: var(--line);
  color: var(--text-3);
}
.open:not(.later) {
  border-color: var(--state-lost);
  border-style: dashed;
  color: var(--state-lost);
}
.marked:not(.open) {
  border-color: var(--danger);
  background: var(--danger);
  color: var(--on-danger);
}
[aria-current='true'] {
  box-shadow: 0 0 0 2px var(--accent);
}
</style>
