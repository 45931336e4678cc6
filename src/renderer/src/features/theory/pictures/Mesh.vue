<script setup lang="ts">
/** The callers, the proxy of `web` and its two versions, with the rate of each line. A refused line is crossed. */
import { computed } from 'vue'
import { present } from '#core/base'
import { DURATION_MS } from '#managed/theory/mesh/traffic'
import { tr } from '#renderer/ui/i18n'
import { formatFigure } from '../figure'
import type { PictureProps } from './props'

const props = defineProps<PictureProps>()
const PROXY = { x: 360, y: 130 }
const BOX = { width: 104, height: 34 }
const isShown = computed(() => props.nowMs > 0)
const ends = computed(() => {
  const { calls, served } = present(props.side.mesh, 'the side is a mesh')
  const end = (name: string, x: number, y: number, count: number, tone: 'ok' | 'lost', failed = 0) => {
    const rate = tr.context('theory')`${formatFigure(Math.round((1_000 * count) / DURATION_MS))}/s`
    const isRefused = count === 0 && x < PROXY.x
    const text = isRefused ? tr`refused` : failed > 0 ? tr`${rate}, ${formatFigure(failed)} failed` : rate
    const middle = { x: (x + PROXY.x) / 2, y: (y + PROXY.y) / 2 }
    return { name, x, y, middle, text, isRefused, tone: isRefused ? 'refused' : failed > 0 ? 'lost' : tone }
  }
  return [
    end('shop', 60, 30, calls.shop.served, 'ok', calls.shop.refused),
    end('blog', 60, 130, calls.blog.served, 'lost'),
    end(tr`intruder`, 60, 230, calls.intruder.served, 'lost'),
    end('web v1', 600, 70, served.v1, 'ok'),
    end('web v2', 600, 190, served.v2, 'ok'),
  ]
})
const boxes = computed(() => [...ends.value, { name: tr`web’s proxy`, ...PROXY }])
const description = computed(() => ends.value.map(({ name, text }) => (isShown.value ? `${name}: ${text}` : name)))
</script>

<template>
  <div class="mesh">
    <svg viewBox="0 0 660 260" role="img" :aria-label="description.join('; ')">
      <g v-for="{ name, x, y, middle, text, tone, isRefused } of ends" :key="name" :class="isShown && tone">
        <line :x1="x" :y1="y" :x2="PROXY.x" :y2="PROXY.y" />
        <path v-if="isShown && isRefused" :d="`M${middle.x - 6} ${middle.y - 6}l12 12m0 -12l-12 12`" />
        <text v-if="isShown" class="rate tabular" :x="middle.x" :y="middle.y + (y > PROXY.y ? 22 : -20)">
          {{ text }}
        </text>
      </g>
      <g v-for="{ name, x, y } of boxes" :key="name">
        <rect :x="x - BOX.width / 2" :y="y - BOX.height / 2" v-bind="BOX" rx="6" />
        <text :x="x" :y="y">{{ name }}</text>
      </g>
    </svg>
  </div>
</template>

<style scoped>
.mesh {
  --stroke: var(--text-3);
  display: flex;
  flex: 1;
  align-items: center;
  justify-content: center;
  padding: var(--space-4);
  background: var(--surface-2);
}
svg {
  width: 100%;
  max-width: 760px;
}
line,
path {
  stroke: var(--stroke);
  stroke-width: 2;
}
path {
  stroke: var(--text-2);
}
.ok {
  --stroke: var(--state-ok);
}
.lost {
  --stroke: var(--state-lost);
}
.refused line {
  stroke-dasharray: 4 5;
  stroke-width: 1;
}
rect {
  fill: var(--surface-2);
  stroke: var(--text-3);
}
text {
  fill: currentcolor;
  dominant-baseline: central;
  text-anchor: middle;
}
.rate {
  fill: var(--text-2);
}
</style>
