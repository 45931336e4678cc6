<script setup lang="ts">
/** The moves of a plan as one bar: done, in progress, pending, stuck and rolled back. */
import { computed } from 'vue'
import type { ShardMove } from '#core/observe'
import { useFormat } from '../../composables'
import { labelIn, tr } from '../../ui/i18n'
import { moveStateLabels } from './labels'
import { moveSegmentsOf } from './model'

const props = defineProps<{ moves: readonly ShardMove[] }>()
/** Above this many segments there is no room for labels. */
const LABELLED_MAX = 5
const format = useFormat()
const segments = computed(() => moveSegmentsOf(props.moves))
</script>

<template>
  <ol class="legs">
    <li
      v-for="{ from, to, slots, share, state } of segments"
      :key="`${from} ${to}`"
      :class="[state, { named: segments.length <= LABELLED_MAX }]"
      :style="{ flexGrow: slots }"
    >
      <div class="bar"><i :style="{ width: `${100 * share}%` }" /></div>
      <p :class="{ 'visually-hidden': segments.length > LABELLED_MAX }">
        <b>{{ tr.context('shards')`${slots} from ${from} to ${to}` }}</b>
        <small>{{ labelIn(moveStateLabels(format.percent(share)), state) }}</small>
      </p>
    </li>
  </ol>
</template>

<style scoped>
.legs {
  display: flex;
  gap: var(--space-1);
}
li {
  position: relative;
  flex-basis: 0;
  min-width: 2px;
  --tone: var(--text-3);
}
.named {
  min-width: 78px;
}
.moving {
  --tone: var(--accent);
}
.stuck,
.taken-back {
  --tone: var(--state-lost);
}
.bar {
  height: 12px;
  margin-bottom: var(--space-1);
  border: 1px dashed var(--tone);
  border-radius: var(--radius-s);
  overflow: hidden;
}
.done .bar,
.moving .bar {
  border-style: solid;
}
i {
  display: block;
  height: 100%;
  background: var(--tone);
}
b,
small {
  display: block;
  font-size: var(--text-s);
  font-variant-numeric: tabular-nums;
}
b {
  font-weight: var(--weight-medium);
}
small {
  color: var(--tone);
}
</style>
