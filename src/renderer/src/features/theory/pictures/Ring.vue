<script setup lang="ts">
/** The hash ring, the keys of each group, and how many keys each change has moved. */
import { computed, ref } from 'vue'
import ShardRing from '#renderer/components/shards/ShardRing.vue'
import { tr, translate } from '#renderer/ui/i18n'
import { formatFigure } from '../figure'
import Bars from './Bars.vue'
import type { PictureProps } from './props'
import { useShardPlayback } from './useShardPlayback'

const props = defineProps<PictureProps>()
const { whole, frame, latest } = useShardPlayback(props)
const hoveredGroup = ref<number | null>(null)
/** The highlighted group: the hovered one, or else the only one that holds keys. */
const lit = computed(() => {
  const holding = frame.value.groups.filter(({ keys }) => keys > 0)
  return hoveredGroup.value ?? (holding.length === 1 ? holding[0]?.id : null) ?? null
})
const most = computed(() => Math.max(1, ...whole.value.frames.flatMap(({ groups }) => groups.map(({ keys }) => keys))))
const resizes = computed(() => whole.value.resizes.filter(({ untilMs }) => untilMs <= props.nowMs))
</script>

<template>
  <div class="ring-picture">
    <ShardRing
      class="drawing"
      :lit="lit"
      :groups="frame.groups"
      :moves="frame.moves"
      @update:lit="hoveredGroup = $event"
    />
    <div class="figures">
      <h3 class="faint">{{ tr`Keys in each group` }}</h3>
      <ol>
        <li
          v-for="{ id, keys, state } of frame.groups"
          :key="id"
          :class="[state, { lit: lit === id }]"
          :aria-label="tr`Group ${formatFigure(id)}: ${formatFigure(keys)} keys`"
          @pointerenter="hoveredGroup = id"
          @pointerleave="hoveredGroup = null"
        >
          <small class="tabular">{{ keys.toLocaleString('en') }}</small
          ><i :style="{ height: `${(64 * keys) / most}px` }" /><b>{{ id }}</b>
        </li>
      </ol>
      <template v-for="{ fromMs, from, to, keys, moved, movedByModulo } of resizes" :key="fromMs">
        <h3 class="faint">{{ tr`Keys that move, from ${formatFigure(from)} to ${formatFigure(to)} groups` }}</h3>
        <Bars
          :most="keys"
          :bars="[
            { name: tr`on the ring`, value: moved, tone: 'accent' },
            { name: tr`hash modulo N`, value: movedByModulo },
          ]"
        />
      </template>
      <p class="faint">{{ latest ? translate(latest.text) : '' }}</p>
    </div>
  </div>
</template>

<style scoped>
.ring-picture {
  --ring-size: clamp(280px, 42vh, 560px);
  display: flex;
  flex: 1;
  flex-wrap: wrap;
  align-items: center;
  gap: var(--space-2) var(--space-4);
  padding: var(--space-2) var(--space-3);
}
.drawing {
  flex: 1 1 280px;
}
.figures {
  display: grid;
  flex: 1 1 320px;
  gap: var(--space-1);
  min-width: 0;
}
h3 {
  margin-top: var(--space-2);
  font-size: var(--text-s);
  font-weight: var(--weight-normal);
}
ol {
  display: flex;
  align-items: end;
  gap: 3px;
  height: 104px;
}
li {
  display: grid;
  flex: 1 1 0;
  grid-template-columns: minmax(0, 1fr);
  justify-items: center;
}
li small {
  font-size: 11px;
}
i {
  width: 100%;
  min-height: 1px;
  border-radius: 2px 2px 0 0;
  background: var(--text-3);
}
.lit i {
  background: var(--accent);
}
.leaderless i {
  background: var(--state-lost);
}
b {
  font-size: var(--text-s);
  font-weight: var(--weight-medium);
}
p {
  min-height: 3em;
  margin-top: var(--space-2);
}
</style>
