<script setup lang="ts">
/**
 * Shows the leader terms over time, and the members as column headers. A header highlights its member's line in all
 * charts.
 */
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import type { RecordedEvent } from '../../../../contract/history'
import type { TopologyNode } from '../../../../core/observe'
import { useFormat, useMessageFormatter } from '../../composables'
import { fractionOf, type TimeRange } from '../../composables/charts/range'
import { glyphOf } from '../../composables/drawing/drawing'
import GlyphShape from '../../ui/drawing/GlyphShape.vue'
import { electionsOf } from './elections'

const props = defineProps<{
  columns: readonly TopologyNode[]
  heads: readonly string[]
  events: readonly RecordedEvent[]
  range: TimeRange
  isLeaderless: boolean
  hasPrimary: boolean
  isSharded: boolean
}>()
const pinnedId = defineModel<string | null>('kept', { required: true })
const emit = defineEmits<{ point: [nodeId: string | null] }>()
const { t } = useI18n()
const formatMessage = useMessageFormatter()
const format = useFormat()

const leaderTerms = computed(() =>
  electionsOf(props.events, props.isSharded).flatMap(({ id, atMs, sentence }, index, all) => {
    const [from, to] = [
      Math.max(0, fractionOf(props.range, atMs)),
      Math.min(1, fractionOf(props.range, all[index + 1]?.atMs ?? Infinity)),
    ]
    const { leader = '', fenceKey, fence = '' } = sentence.parameters
    return from >= to
      ? []
      : [
          {
            id,
            text:
              fenceKey === undefined
                ? leader
                : `${leader} · ${formatMessage({ key: String(fenceKey), parameters: {} })} ${fence}`,
            title: `${format.value.when(atMs)} ${formatMessage(sentence)}`,
            style: { left: `${from * 100}%`, width: `${(to - from) * 100}%`, borderLeftWidth: from > 0 ? '2px' : 0 },
          },
        ]
  }),
)
</script>

<template>
  <div class="head" role="row">
    <div class="name" role="columnheader">
      {{
        t(
          isLeaderless
            ? 'leaderless.events'
            : hasPrimary
              ? 'health.primary'
              : isSharded
                ? 'shards.elected'
                : 'health.elected',
        )
      }}
    </div>
    <div class="band" role="cell">
      <span v-for="{ id, text, title, style } of leaderTerms" :key="id" :title="title" :style="style">{{ text }}</span>
      <p v-if="leaderTerms.length === 0" class="faint">
        {{ t(isLeaderless ? 'leaderless.none' : hasPrimary ? 'health.noNewPrimary' : 'health.noElection') }}
      </p>
    </div>
    <div v-for="(node, at) of columns" :key="node.id" role="columnheader">
      <button
        type="button"
        :aria-label="node.name"
        :aria-pressed="pinnedId === node.id"
        :title="t('health.lift', { name: node.name })"
        @click="pinnedId = pinnedId === node.id ? null : node.id"
        @pointerenter="emit('point', node.id)"
        @pointerleave="emit('point', null)"
        @focus="emit('point', node.id)"
        @blur="emit('point', null)"
      >
        <svg width="14" height="14" viewBox="-30 -30 60 60" aria-hidden="true">
          <GlyphShape :glyph="glyphOf(node, new Map())" :stale="node.stale" /></svg
        >{{ heads[at] }}
      </button>
    </div>
  </div>
</template>

<style scoped>
.head {
  display: grid;
  grid-template-columns: var(--columns);
  align-items: center;
  padding: 3px 0;
}
.name {
  padding-left: 26px;
  font-weight: var(--weight-medium);
}
.band {
  position: relative;
  height: 20px;
  font-size: var(--text-s);
  line-height: 20px;
}
.band span {
  position: absolute;
  overflow: hidden;
  text-indent: 6px;
  text-overflow: ellipsis;
  white-space: nowrap;
  background: var(--surface-hover);
  border-left: solid var(--accent);
}
button {
  display: flex;
  align-items: center;
  justify-content: end;
  gap: var(--space-1);
  width: 100%;
  min-height: var(--control-s);
  padding: 0 var(--space-2);
  overflow-wrap: anywhere;
  font-weight: var(--weight-strong);
  background: none;
  border: 0;
  border-radius: var(--radius-s);
  outline-offset: -2px;
  cursor: pointer;
}
button:hover,
button[aria-pressed='true'] {
  background: var(--surface-selected);
}
svg {
  flex: none;
}
</style>
